package io.berth.isolation;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Orders a micro-VM's connection to the Runtime API with its {@link AgentLink}. A response waits
 * for the output that preceded it, and an event waits until the clock has been set after a thaw.
 */
final class SyncGate extends ChannelDuplexHandler {
    /** Only the end of a request must wait, so earlier reads pass when more than these arrive. */
    static final int MAX_HELD = 3;

    private final AgentLink link;
    private final Queue<Held> held = new ArrayDeque<>();
    private final Runnable retry = this::advance;
    private ChannelHandlerContext context;
    private boolean owesFlush;

    private record Held(Object bytes, long sync) {}

    SyncGate(final AgentLink link) {
        this.link = link;
    }

    @Override
    public void handlerAdded(final ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(final ChannelHandlerContext same, final Object bytes) {
        held.add(new Held(bytes, link.sync()));
        advance();
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext same) {
        // A decoder that got this event without bytes would ask for more, even while paused.
    }

    @Override
    public void flush(final ChannelHandlerContext same) {
        owesFlush = !link.isDone(link.clockSync(), retry);
        if (!owesFlush) {
            context.flush();
        }
    }

    private void advance() {
        if (owesFlush) {
            flush(context);
        }
        while (held.size() > MAX_HELD || !held.isEmpty() && link.isDone(held.peek().sync, retry)) {
            passOne();
        }
    }

    private void passOne() {
        context.fireChannelRead(held.remove().bytes).fireChannelReadComplete();
    }

    @Override
    public void channelInactive(final ChannelHandlerContext same) {
        while (!held.isEmpty()) {
            passOne();
        }
        context.fireChannelInactive();
        link.forget(retry);
    }
}
