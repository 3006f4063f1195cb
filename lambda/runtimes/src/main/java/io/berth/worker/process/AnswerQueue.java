package io.berth.worker.process;

import io.berth.transport.ShortWrites;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BiConsumer;

/**
 * The pending responses of one Runtime API connection, in request order. A runtime may pipeline its
 * requests, so that many calls share one write.
 */
final class AnswerQueue {
    private final Channel channel;
    private final BiConsumer<ProcessRun, Throwable> onLost;

    /** Responses blocked behind a request to {@code /next}, whose own entry is empty. */
    private final Queue<Optional<RuntimeAnswer>> held = new ArrayDeque<>();

    /** The headers and bodies for the next write, and the runs whose events they contain. */
    private final List<byte[]> gathered = new ArrayList<>();

    private final List<ProcessRun> gatheredRuns = new ArrayList<>();
    private int unsent;

    /**
     * @param onLost called for each run whose event could not be written.
     */
    AnswerQueue(final Channel channel, final BiConsumer<ProcessRun, Throwable> onLost) {
        this.channel = channel;
        this.onLost = onLost;
    }

    /** Counts pending responses, including those that the socket has not accepted yet. */
    int size() {
        return held.size() + gathered.size() / 2 + unsent;
    }

    boolean awaitsEvent() {
        return !held.isEmpty();
    }

    /** Reserves a position for the response to a request to {@code /next}. */
    void reserve() {
        held.add(Optional.empty());
    }

    void add(final RuntimeAnswer answer) {
        if (held.isEmpty()) {
            gather(answer);
        } else {
            held.add(Optional.of(answer));
        }
    }

    /** Puts an event into the oldest reserved position. */
    void fill(final ProcessRun run, final RuntimeAnswer event) {
        held.remove();
        gatheredRuns.add(run);
        gather(event);
        gatherHeld();
    }

    /** Gives up the oldest reserved position, because its event was sent ahead. */
    void skip() {
        held.remove();
        gatherHeld();
    }

    /** Puts a large event into the oldest reserved position, and writes it at once. */
    ChannelFuture fill(
            final ProcessRun run,
            final RuntimeAnswer head,
            final byte[] payload,
            final int length) {
        held.remove();
        gatheredRuns.add(run);
        gathered.add(head.head());
        final ChannelFuture written;
        if (length == payload.length) {
            gathered.add(payload);
            written = write();
        } else {
            gathered.add(head.body());
            write();
            written = channel.writeAndFlush(Unpooled.wrappedBuffer(payload, 0, length));
            follow(written, 0, List.of(run));
        }
        if (head.isLast()) {
            written.addListener(ChannelFutureListener.CLOSE);
        }
        gatherHeld();
        return written;
    }

    private void gatherHeld() {
        while (!held.isEmpty() && held.peek().isPresent()) {
            gather(held.remove().orElseThrow());
        }
    }

    private void gather(final RuntimeAnswer answer) {
        gathered.add(answer.head());
        gathered.add(answer.body());
        if (answer.isLast()) {
            write().addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Writes the responses that are not blocked. */
    void flush() {
        if (!gathered.isEmpty()) {
            write();
        }
    }

    private ChannelFuture write() {
        final int count = gathered.size() / 2;
        final ChannelFuture written = ShortWrites.writeAndFlush(channel, channel, gathered);
        final List<ProcessRun> runs = written.isSuccess() ? null : List.copyOf(gatheredRuns);
        gathered.clear();
        gatheredRuns.clear();
        if (runs != null) {
            follow(written, count, runs);
        }
        return written;
    }

    private void follow(final ChannelFuture written, final int count, final List<ProcessRun> runs) {
        unsent += count;
        written.addListener(
                sent -> {
                    unsent -= count;
                    if (!sent.isSuccess()) {
                        runs.forEach(run -> onLost.accept(run, sent.cause()));
                    }
                });
    }
}
