package io.berth.worker.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes what a runtime did as text: for the start and then for each call, what it posted and what
 * it printed before it took the next call. The last line says how the run ended.
 */
final class Transcript {
    private static final Pattern TIME =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{3})?Z");

    /** Characters that an editor would hide or change. */
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]| \\z");

    private static final int LONGEST_TEXT = 1_500;

    private final StringBuilder lines = new StringBuilder();
    private final String root;
    private final UnaryOperator<String> normaliser;

    /**
     * @param root the directory that stands for the root of a sandbox, which is left out of paths.
     */
    Transcript(final String root, final UnaryOperator<String> normaliser) {
        this.root = root;
        this.normaliser = normaliser;
    }

    /**
     * @param isConcurrent if true, printed lines have no order, so they are sorted and come last.
     */
    String of(
            final RecordingApi api,
            final byte[] output,
            final boolean isConcurrent,
            final String end) {
        final List<Long> cuts = api.printedBeforeCalls();
        for (int call = 0; call <= cuts.size(); call++) {
            if (call > 0) {
                lines.append("call ").append(call).append('\n');
            }
            for (final RecordingApi.Post post : api.posts()) {
                if (post.call() == call) {
                    add(post.label(), normalised(post.body()));
                }
            }
            if (!isConcurrent) {
                final int from = call == 0 ? 0 : cuts.get(call - 1).intValue();
                final int to = call == cuts.size() ? output.length : cuts.get(call).intValue();
                printed(Arrays.copyOfRange(output, from, to)).forEach(line -> add("log", line));
            }
        }
        if (isConcurrent) {
            printed(output).sorted().forEach(line -> add("log", line));
        }
        return lines + end + "\n";
    }

    private Stream<String> printed(final byte[] output) {
        final String text = normalised(output);
        return text.isEmpty()
                ? Stream.empty()
                : Arrays.stream(text.replaceFirst("\n\\z", "").split("\n", -1));
    }

    private String normalised(final byte[] bytes) {
        String text;
        try {
            text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (final CharacterCodingException notText) {
            text = "(Latin-1) " + new String(bytes, ISO_8859_1);
        }
        return normaliser.apply(TIME.matcher(text.replace(root, "")).replaceAll("TIME"));
    }

    private void add(final String label, final String text) {
        final String shown =
                text.length() <= LONGEST_TEXT
                        ? text
                        : "(%d characters, hash %08x)".formatted(text.length(), text.hashCode());
        lines.append(label).append(shown.isEmpty() ? ":" : ": ");
        lines.append(INVISIBLE.matcher(shown).replaceAll(found -> visible(found.group())));
        lines.append('\n');
    }

    /** Control characters have symbols of their own, which differ from escapes in the text. */
    private static String visible(final String character) {
        final int code = character.codePointAt(0);
        return code <= ' ' ? Character.toString(0x2400 + code) : "<U+%04X>".formatted(code);
    }
}
