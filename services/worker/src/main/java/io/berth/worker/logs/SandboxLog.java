package io.berth.worker.logs;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.ExpandableArrayBuffer;

/**
 * Takes the output of one sandbox, and makes lines of it. A line belongs to the call that runs; of
 * several, to the one whose request id it has in it. A call that prints nothing and wants no tail
 * allocates nothing and writes nothing. Any thread; nothing here throws.
 */
public final class SandboxLog implements AutoCloseable {
    private static final byte[] NO_TAIL = {};

    private final FunctionLog log;
    private final Runnable release;
    private final List<LoggedCall> calls = new ArrayList<>();
    private final Map<LoggedCall, Tail> tails = new IdentityHashMap<>();
    private final ExpandableArrayBuffer line = new ExpandableArrayBuffer();
    private int lineLength;
    private LoggedCall labelled;
    private byte[] label;
    private boolean isClosed;

    SandboxLog(final FunctionLog log, final Runnable release) {
        this.log = log;
        this.release = release;
    }

    /** Before the function gets the call. */
    public synchronized void begin(final LoggedCall call) {
        if (calls.isEmpty()) {
            finishLine();
        }
        calls.add(call);
        if (call.wantsTail()) {
            tails.put(call, new Tail());
        }
    }

    /**
     * When all that the function has printed so far was written here.
     *
     * @return the last 4 KiB that the sandbox printed during the call; empty unless it wants them.
     */
    public synchronized byte[] end(final LoggedCall call) {
        if (calls.size() == 1) {
            finishLine();
        }
        calls.remove(call);
        labelled = null;
        final Tail tail = tails.isEmpty() ? null : tails.remove(call);
        return tail == null ? NO_TAIL : tail.bytes();
    }

    /**
     * Takes output, cut anywhere.
     *
     * @return false: the function prints more than its share, and the file leaves this out.
     */
    public synchronized boolean write(final byte[] bytes, final int offset, final int count) {
        if (!tails.isEmpty()) {
            tails.values().forEach(tail -> tail.add(bytes, offset, count));
        }
        final int end = offset + count;
        int at = offset;
        while (at < end && log.takesOutput()) {
            at = take(bytes, at, end, null);
        }
        if (at < end) {
            log.leaveOut(lineLength + end - at);
            lineLength = 0;
        }
        return at == end;
    }

    /**
     * Adds lines of the worker's, such as a stack trace or why the sandbox ended. They are kept
     * after endless output, too.
     *
     * @param call whose they are, null: nobody's.
     */
    public synchronized void note(final LoggedCall call, final String text) {
        finishLine();
        final byte[] bytes =
                (text.endsWith("\n") ? text : text + '\n').getBytes(StandardCharsets.UTF_8);
        final Tail tail = tails.get(call);
        if (tail != null) {
            tail.endLine();
            tail.add(bytes, 0, bytes.length);
        }
        int at = 0;
        while (at < bytes.length && log.takesNotes()) {
            at = take(bytes, at, bytes.length, call);
        }
        log.leaveOut(bytes.length - at);
    }

    /** Takes up to one line. @return where the rest begins. */
    private int take(final byte[] bytes, final int from, final int end, final LoggedCall owner) {
        int at = from;
        while (at < end
                && bytes[at] != '\n'
                && LineFormat.fits(lineLength + at - from, bytes[at])) {
            at++;
        }
        line.putBytes(lineLength, bytes, from, at - from);
        lineLength += at - from;
        if (at == end) {
            return end;
        }
        append(owner == null ? printer() : owner);
        return bytes[at] == '\n' ? at + 1 : at;
    }

    private void finishLine() {
        if (lineLength > 0) {
            append(printer());
        }
    }

    private void append(final LoggedCall owner) {
        if (owner != null && owner != labelled) {
            labelled = owner;
            label = LineFormat.label(owner);
        }
        log.append(owner == null ? LineFormat.NO_CALL : label, line.byteArray(), lineLength);
        lineLength = 0;
    }

    private LoggedCall printer() {
        if (calls.size() <= 1) {
            return calls.isEmpty() ? null : calls.get(0);
        }
        final String text = line.getStringWithoutLengthUtf8(0, lineLength);
        return calls.stream()
                .filter(call -> text.contains(call.requestId()))
                .findFirst()
                .orElse(null);
    }

    /** What a thread that was left behind prints later is still kept. */
    @Override
    public synchronized void close() {
        finishLine();
        if (!isClosed) {
            isClosed = true;
            release.run();
        }
    }
}
