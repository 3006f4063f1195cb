package io.berth.worker.process;

import io.berth.transport.ShortWrites;
import io.netty.buffer.ByteBuf;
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
 * The answers that a connection owes, in the order of its requests. A runtime may pipeline them, so
 * that many calls share a write.
 */
final class AnswerQueue {
    private final Channel channel;
    private final BiConsumer<ProcessRun, Throwable> onLost;

    /** From the oldest request that waits for an event; each of those is empty. */
    private final Queue<Optional<RuntimeAnswer>> held = new ArrayDeque<>();

    /** The heads and bodies of the next write, and the runs whose events are among them. */
    private final List<byte[]> gathered = new ArrayList<>();

    private final List<ProcessRun> gatheredRuns = new ArrayList<>();
    private int unsent;

    /**
     * @param onLost hears of each run whose event could not be written.
     */
    AnswerQueue(final Channel channel, final BiConsumer<ProcessRun, Throwable> onLost) {
        this.channel = channel;
        this.onLost = onLost;
    }

    /** With those that the socket has not taken yet. */
    int size() {
        return held.size() + gathered.size() / 2 + unsent;
    }

    boolean awaitsEvent() {
        return !held.isEmpty();
    }

    /** Keeps the place of an event. */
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

    /** Takes the oldest place that was kept. */
    void fill(final ProcessRun run, final RuntimeAnswer event) {
        held.remove();
        gatheredRuns.add(run);
        gather(event);
        gatherHeld();
    }

    /** Takes the oldest place that was kept, and writes a large payload without gathering it. */
    ChannelFuture fill(final ProcessRun run, final RuntimeAnswer head, final ByteBuf payload) {
        held.remove();
        flush();
        channel.write(Unpooled.wrappedBuffer(head.head()));
        final ChannelFuture written = channel.writeAndFlush(payload);
        follow(written, 1, List.of(run));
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

    /** Writes the answers that are next in order. */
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
