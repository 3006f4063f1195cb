package io.berth.isolation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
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
final class ExtensionPipe extends InputStream implements GuestExtensions {
    /** The format of an exit report for printf. Program 0 is the runtime. */
    static final String REPORT = "\\036berth-exit %s %s\\n";

    private static final int MARK = 036;
    private static final Pattern REPORTED =
            Pattern.compile("\036berth-exit (\\d\\d?) (\\d{1,3})\n");
    private static final int LONGEST_REPORT = 20;
    private static final int BUFFER_BYTES = 64 << 10;

    private final Process process;
    private final IntFunction<GuestEnd> meaning;
    private final List<CompletableFuture<GuestEnd>> exits;
    private final ByteArrayOutputStream candidate = new ByteArrayOutputStream();
    private final byte[] ring = new byte[BUFFER_BYTES];
    private int first;
    private int length;
    private boolean isDropping;
    private boolean isSealed;

    /**
     * @param meaning interprets an exit status.
     */
    ExtensionPipe(final Process process, final int count, final IntFunction<GuestEnd> meaning) {
        this.process = process;
        this.meaning = meaning;
        exits = Stream.generate(CompletableFuture<GuestEnd>::new).limit(count + 1).toList();
    }

    /** Reads until the pipe closes. */
    void pump() {
        final byte[] bytes = new byte[8 << 10];
        try (InputStream pipe = process.getErrorStream()) {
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

    private void keep(final byte next) throws InterruptedException {
        while (length == ring.length && !isDropping) {
            notifyAll();
            wait();
        }
        if (length < ring.length) {
            ring[(first + length++) % ring.length] = next;
        }
    }

    /** Drops output that finds no room, because runc does not exit while its pipe is full. */
    synchronized void stopWaiting() {
        isDropping = true;
        notifyAll();
    }

    /** Ends the stream after the output so far, because the guest has ended. */
    synchronized void seal() {
        isSealed = true;
        stopWaiting();
        Programs.send(process, "");
    }

    @Override
    public synchronized int available() {
        return length;
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public synchronized int read(final byte[] into, final int offset, final int wanted)
            throws IOException {
        try {
            while (length == 0 && wanted > 0) {
                if (isSealed) {
                    return -1;
                }
                wait();
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
        final int count = Math.min(Math.min(wanted, length), ring.length - first);
        System.arraycopy(ring, first, into, offset, count);
        first = (first + count) % ring.length;
        length -= count;
        notifyAll();
        return count;
    }

    @Override
    public InputStream output() {
        return this;
    }

    /** Only closes the pipe: a write could block, because a guest can fill its own input. */
    @Override
    public void startRuntime() {
        Programs.send(process, "");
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
