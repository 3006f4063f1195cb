package io.berth.worker.process;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;

/**
 * The answers that a connection owes, in the order of its requests. A runtime may pipeline them, so
 * that many calls share a write.
 */
final class AnswerQueue {
    private final Channel channel;

    /** From the oldest request that waits for an event; each of those is empty. */
    private final Queue<Optional<FullHttpResponse>> held = new ArrayDeque<>();

    private int unsent;
    private final ChannelFutureListener onSent = sent -> unsent--;

    AnswerQueue(final Channel channel) {
        this.channel = channel;
    }

    /** With those that the socket has not taken yet. */
    int size() {
        return held.size() + unsent;
    }

    boolean awaitsEvent() {
        return !held.isEmpty();
    }

    /** Keeps the place of an event. */
    void reserve() {
        held.add(Optional.empty());
    }

    void add(final FullHttpResponse answer) {
        if (held.isEmpty()) {
            write(answer);
        } else {
            held.add(Optional.of(answer));
        }
    }

    /** Takes the oldest place that was kept. */
    ChannelFuture fill(final FullHttpResponse event) {
        held.remove();
        final ChannelFuture written = write(event);
        while (!held.isEmpty() && held.peek().isPresent()) {
            write(held.remove().orElseThrow());
        }
        return written;
    }

    private ChannelFuture write(final FullHttpResponse answer) {
        unsent++;
        return HttpUtil.isKeepAlive(answer)
                ? channel.write(answer).addListener(onSent)
                : channel.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
    }
}
