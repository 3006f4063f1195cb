package io.berth.isolation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the standard error of a guest with extensions, which carries their output and the exit
 * reports of the {@link EntryScript}. It has its own thread, because a read of it may block.
 */
final class ExtensionPipe extends OutputRing implements GuestExtensions {
    /** The format of an exit report for printf. Program 0 is the runtime. */
    static final String REPORT = "\\036berth-exit %s %s\\n";

    private static final int MARK = 036;
    private static final Pattern REPORTED =
            Pattern.compile("\036berth-exit (\\d\\d?) (\\d{1,3})\n");
    private static final int LONGEST_REPORT = 20;

    private final InputStream errors;
    private final Runnable closeInput;
    private final IntFunction<GuestEnd> meaning;
    private final List<CompletableFuture<GuestEnd>> exits;
    private final ByteArrayOutputStream candidate = new ByteArrayOutputStream();

    /**
     * @param closeInput closes the standard input of the guest's shell.
     * @param meaning interprets an exit status.
     */
    ExtensionPipe(
            final InputStream errors,
            final Runnable closeInput,
            final int count,
            final IntFunction<GuestEnd> meaning) {
        super(() -> {});
        this.errors = errors;
        this.closeInput = closeInput;
        this.meaning = meaning;
        exits = Stream.generate(CompletableFuture<GuestEnd>::new).limit(count + 1).toList();
    }

    /** Reads until the pipe closes. */
    void pump() {
        final byte[] bytes = new byte[8 << 10];
        try (InputStream pipe = errors) {
            for (int count = pipe.read(bytes); count >= 0; count = pipe.read(bytes)) {
                take(bytes, count);
            }
        } catch (final IOException | InterruptedException ignored) {
            // The guest has ended, which is reported separately.
        }
    }

    private synchronized void take(final byte[] bytes, final int count)
            throws InterruptedException {
        for (int i = 0; i < count; i++) {
            if (bytes[i] == MARK) {
                settleCandidate();
            } else if (candidate.size() == 0) {
                keep(bytes[i]);
                continue;
            }
            candidate.write(bytes[i]);
            if (bytes[i] == '\n' || candidate.size() == LONGEST_REPORT) {
                settleCandidate();
            }
        }
        notifyAll();
    }

    private void settleCandidate() throws InterruptedException {
        final Matcher report = REPORTED.matcher(candidate.toString(ISO_8859_1));
        if (report.matches() && Integer.parseInt(report.group(1)) < exits.size()) {
            final CompletableFuture<GuestEnd> exit = exits.get(Integer.parseInt(report.group(1)));
            if (!exit.isDone()) {
                exit.complete(meaning.apply(Integer.parseInt(report.group(2))));
            }
        } else {
            for (final byte next : candidate.toByteArray()) {
                keep(next);
            }
        }
        candidate.reset();
    }

    @Override
    synchronized void seal() {
        super.seal();
        closeInput.run();
    }

    @Override
    public InputStream output() {
        return this;
    }

    /** Only closes the pipe: a write could block, because a guest can fill its own input. */
    @Override
    public void startRuntime() {
        closeInput.run();
    }

    @Override
    public CompletableFuture<GuestEnd> runtimeExit() {
        return exits.get(0);
    }

    @Override
    public CompletableFuture<GuestEnd> exit(final int index) {
        return exits.get(index + 1);
    }
}
