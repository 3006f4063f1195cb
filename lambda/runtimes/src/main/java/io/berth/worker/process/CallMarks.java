package io.berth.worker.process;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Finds the marks that a bootstrap prints before it begins a call that was sent ahead (rule 65).
 * The output behind a mark is held until that call is the current one, so that it gets the right
 * request ID.
 *
 * <p>A mark is a NUL, a record separator, the call's key, a space, a length, a line feed and that
 * many bytes. Those bytes are the previous call's result, unless that has come over HTTP.
 */
final class CallMarks {
    private static final byte[] NOTHING = {};
    private static final byte SEPARATOR = 0x1E;
    private static final int KEY_DIGITS = 18;
    private static final int LENGTH_DIGITS = 4;
    private static final int NO_MARK = -1;
    private static final int UNFINISHED = -2;

    /** A key is a ticket plus this secret, so that a printed payload cannot pass for a mark. */
    private final long secret = ThreadLocalRandom.current().nextLong(1L << 57, 1L << 59);

    private final Consumer<byte[]> text;
    private byte[] held = NOTHING;
    private int position;
    private boolean mayBeCut;

    /** The highest ticket that was sent. */
    private long sent;

    /** Marks up to this ticket hold nothing back, once their results have been taken. */
    private long passed;

    /** The ticket of the mark that the output has reached, or 0. */
    private long reached;

    private byte[] result;

    /** What {@link #readNumber} has read. */
    private long number;

    CallMarks(final Consumer<byte[]> text) {
        this.text = text;
    }

    /** Returns the key by which the bootstrap names a call that is sent ahead. */
    long keyOf(final long ticket) {
        sent = ticket;
        return ticket + secret;
    }

    private long ticketOf(final long key) {
        return key - secret;
    }

    /** Whether the output has reached a mark that holds it back. */
    boolean isAtMark() {
        return reached != 0;
    }

    /** Returns the result in that mark once, or null if it has none. */
    byte[] takeResult() {
        final byte[] taken = result;
        result = null;
        return taken;
    }

    /** Lets the output continue behind the marks up to this ticket. */
    void pass(final long upTo) {
        passed = Math.max(passed, upTo);
        scan();
    }

    /**
     * @param isCut whether the read was full, and so may have ended inside a mark.
     */
    void add(final byte[] bytes, final boolean isCut) {
        if (sent == 0) {
            text.accept(bytes);
            return;
        }
        final int rest = held.length - position;
        held = rest == 0 ? bytes : Arrays.copyOfRange(held, position, held.length + bytes.length);
        System.arraycopy(bytes, 0, held, rest, bytes.length);
        position = 0;
        mayBeCut = isCut;
        scan();
    }

    private void scan() {
        int at = position;
        while (reached <= passed && result == null) {
            reached = 0;
            if (at == held.length) {
                release(at);
                held = NOTHING;
                position = 0;
                return;
            }
            final int end = held[at] == 0 ? readMark(at) : NO_MARK;
            if (end == NO_MARK || end == UNFINISHED && !mayBeCut) {
                at++;
                continue;
            }
            release(at);
            if (end == UNFINISHED) {
                return;
            }
            position = end;
            at = end;
        }
    }

    private void release(final int end) {
        if (end > position) {
            text.accept(Arrays.copyOfRange(held, position, end));
            position = end;
        }
    }

    /** Takes the mark that starts here, and returns its end. */
    private int readMark(final int start) {
        if (start + 1 < held.length && held[start + 1] != SEPARATOR) {
            return NO_MARK;
        }
        final int afterKey = readNumber(start + 2, KEY_DIGITS, ' ');
        final long ticket = ticketOf(number);
        if (afterKey < 0 || ticket < 1 || ticket > sent) {
            return Math.min(afterKey, NO_MARK);
        }
        final int body = readNumber(afterKey, LENGTH_DIGITS, '\n');
        if (body < 0 || body + number > held.length) {
            return body < 0 ? body : UNFINISHED;
        }
        reached = ticket;
        result = number == 0 ? null : Arrays.copyOfRange(held, body, body + (int) number);
        return body + (int) number;
    }

    /** Returns the position behind the number and its terminator. */
    private int readNumber(final int start, final int maxDigits, final char terminator) {
        number = 0;
        int at = start;
        while (at < held.length && at - start < maxDigits && held[at] >= '0' && held[at] <= '9') {
            number = 10 * number + held[at++] - '0';
        }
        if (at >= held.length) {
            return UNFINISHED;
        }
        return held[at] == terminator ? at + 1 : NO_MARK;
    }
}
