package io.berth.worker.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A small function with its calls, for one runtime version. A file of cases looks like this:
 *
 * <pre>
 * # Settings before the first case apply to all cases in the file.
 * runtime: nodejs20.x nodejs24.x
 *
 * === the name of the case
 * handler: lib/app.run
 * env: NAME=value, in which $ROOT stands for the directory that contains var/task and opt
 * call: {"the": "event"}
 * header: Lambda-Runtime-Client-Context: {"for": "the call above"}
 * call64: AAEC
 * signal: TERM
 * differs: words by which the manual lists an intended difference
 * ---
 * the source of the language's default file
 * --- lib/app.js
 * the source of another file; /opt/NAME is a file of a layer, and "NAME (base64)" is binary
 * --- (berth)
 * the transcript under Berth's bootstrap, if the case differs
 * </pre>
 *
 * <p>A case runs once for each runtime. Without {@code call}, it gets one call with {@code {}}. The
 * signal is sent once the runtime waits for a call after the last one.
 */
final class HandlerCase {
    /** An event, and the headers that replace the usual ones. An empty value removes a header. */
    record Call(byte[] event, Map<String, String> headers) {}

    final String name;
    final String runtime;
    final Map<String, String> environment = new LinkedHashMap<>();
    final Map<String, byte[]> files = new LinkedHashMap<>();
    final List<Call> calls = new ArrayList<>();
    String handler;
    boolean isTerminated;

    /** Words from the manual, or null if Berth must behave as AWS's client does. */
    String difference;

    String differentTranscript;

    private HandlerCase(final String title, final String runtime, final String handler) {
        this.name = title + " @ " + runtime;
        this.runtime = runtime;
        this.handler = handler;
    }

    static List<HandlerCase> read(final Path file, final Language language) throws IOException {
        final String[] blocks = Files.readString(file).split("(?m)^=== ");
        final List<HandlerCase> cases = new ArrayList<>();
        for (int i = 1; i < blocks.length; i++) {
            final String[] sections = blocks[i].split("(?m)^---(?: |$)");
            final String[] head = sections[0].split("\n", 2);
            final List<String[]> settings = settings(blocks[0] + head[1]);
            final String runtimes =
                    settings.stream()
                            .filter(setting -> setting[0].equals("runtime"))
                            .map(setting -> setting[1])
                            .reduce(language.runtime(), (earlier, later) -> later);
            for (final String runtime : runtimes.split(" ")) {
                final HandlerCase made = new HandlerCase(head[0], runtime, language.handler());
                settings.forEach(setting -> made.set(setting[0], setting[1]));
                for (int section = 1; section < sections.length; section++) {
                    made.add(sections[section], language.file());
                }
                if (made.calls.isEmpty()) {
                    made.set("call", "{}");
                }
                cases.add(made);
            }
        }
        return cases;
    }

    private static List<String[]> settings(final String text) {
        return text.lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> pair(line, ": ?"))
                .toList();
    }

    private static String[] pair(final String text, final String separator) {
        final String[] pair = text.split(separator, 2);
        if (pair.length < 2) {
            throw new IllegalArgumentException("expected a name and a value: " + text);
        }
        return pair;
    }

    private void set(final String key, final String value) {
        switch (key) {
            case "runtime" -> {}
            case "handler" -> handler = value;
            case "env" -> environment.put(pair(value, "=")[0], pair(value, "=")[1]);
            case "call" -> calls.add(new Call(value.getBytes(UTF_8), new LinkedHashMap<>()));
            case "call64" ->
                    calls.add(new Call(Base64.getDecoder().decode(value), new LinkedHashMap<>()));
            case "header" -> {
                final String[] header = pair(value, ": ?");
                calls.get(calls.size() - 1).headers().put(header[0], header[1]);
            }
            case "signal" -> isTerminated = true;
            case "differs" -> difference = value;
            default -> throw new IllegalArgumentException(name + " has an unknown setting " + key);
        }
    }

    private void add(final String section, final String defaultFile) {
        final String[] parts = pair(section, "\n");
        final String content = parts[1].stripTrailing() + "\n";
        if (parts[0].equals("(berth)")) {
            differentTranscript = content;
        } else if (parts[0].endsWith(" (base64)")) {
            files.put(parts[0].replace(" (base64)", ""), Base64.getMimeDecoder().decode(content));
        } else {
            files.put(parts[0].isEmpty() ? defaultFile : parts[0], content.getBytes(UTF_8));
        }
    }

    boolean isConcurrent() {
        return environment.containsKey("AWS_LAMBDA_MAX_CONCURRENCY");
    }
}
