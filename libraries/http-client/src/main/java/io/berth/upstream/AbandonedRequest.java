package io.berth.upstream;

import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A request whose caller has left or has timed out. It discards the response, and finds out when
 * the server is done. Runs on the event loop.
 */
public final class AbandonedRequest implements ServerConnection.Listener {
    /** How the server's work has ended. */
    public enum End {
        RESPONDED,
        /** With a 5xx status. */
        ERRED,
        /** It has stopped as it was asked to. */
        STOPPED,
        BROKEN,
        /** It has shown no end within the limits. */
        UNKNOWN
    }

    /** How long a request keeps its slot if its server is silent and cannot be asked to stop. */
    public static final long LONGEST_WAIT_NS = TimeUnit.MINUTES.toNanos(15);

    /** The time for a server to end a request once it knows that nobody waits for it. */
    private static final long NOTICE_NS = 100_000_000L;

    /** A server that writes this much for nobody sends a download, and notices a close at once. */
    private static final long MAX_DISCARDED = 16 << 20;

    private final ServerConnection connection;
    private final long timeoutNs;
    private final Consumer<End> onEnd;
    private Future<?> timer;

    /** Whether the server has been told that nobody reads its response. */
    private boolean isTold;

    private long discarded;

    /**
     * Takes over a connection whose request has not ended. {@code onEnd} is called later, and once.
     *
     * @param cancels whether the server stops working when its connection closes.
     * @param timeoutNs how long the server may go on once it has been told.
     * @param waitNs how long it may be silent otherwise.
     */
    public AbandonedRequest(
            final ServerConnection connection,
            final boolean cancels,
            final long timeoutNs,
            final long waitNs,
            final Consumer<End> onEnd) {
        this.connection = connection;
        this.timeoutNs = Math.min(timeoutNs, waitNs);
        this.onEnd = onEnd;
        connection.listen(this);
        if (cancels || connection.status != 0 || !connection.isSent) {
            tell();
        } else {
            connection.setReading(true);
            after(waitNs, () -> giveUp(End.UNKNOWN));
        }
    }

    private void tell() {
        isTold = true;
        if (connection.isStream()) {
            connection.close();
            after(NOTICE_NS, () -> end(End.STOPPED));
        } else {
            // After a full close, nothing would tell when the server has ended the request.
            after(timeoutNs, this::cutOff);
            connection.shutDownOutput();
        }
    }

    private void after(final long delayNs, final Runnable action) {
        cancel();
        timer = connection.loop().schedule(action, delayNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onHead(final HttpResponse head) {}

    @Override
    public void onContent(final HttpContent part) {
        discarded += part.content().readableBytes();
    }

    @Override
    public void onPause() {
        if (discarded > MAX_DISCARDED && isTold) {
            cutOff();
        } else if (connection.status != 0 && !isTold) {
            tell();
        }
    }

    @Override
    public void onEnd() {
        end(connection.status >= 500 ? End.ERRED : End.RESPONDED);
    }

    @Override
    public void onBroken(final String reason) {
        end(isTold ? End.STOPPED : End.BROKEN);
    }

    /** A stream may be endless, and its server may learn of a close only with its second write. */
    private void cutOff() {
        connection.close();
        after(Math.min(timeoutNs, 2 * connection.longestGapNs) + NOTICE_NS, () -> end(End.UNKNOWN));
    }

    private void giveUp(final End end) {
        connection.close();
        end(end);
    }

    private void end(final End end) {
        cancel();
        onEnd.accept(end);
    }

    /** Stops the timer, for an owner that closes the connection itself. */
    public void cancel() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
