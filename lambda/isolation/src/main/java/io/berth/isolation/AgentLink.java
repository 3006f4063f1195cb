package io.berth.isolation;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The worker's end of the connection to a micro-VM's agent. It stops reading while the guest's
 * output has no room, which blocks that guest alone. Methods run on the event loop unless
 * documented.
 *
 * <p>A <i>sync</i> makes the agent set its clock, send all output so far, and report the peak of
 * its memory. Syncs are numbered from 1, and at most one is under way.
 */
final class AgentLink extends ChannelInboundHandlerAdapter implements VmReports.Listener {
    final OutputRing output = new OutputRing(this::resume);
    final OutputRing extensionOutput = new OutputRing(this::resume);

    /** The guest's end as the agent reports it. It fails if the agent breaks off or misbehaves. */
    final CompletableFuture<GuestEnd> exit = new CompletableFuture<>();

    private final Channel channel;
    private final long memoryBytes;
    private final VmReports reports = new VmReports(this);
    private final ByteBuf unread = Unpooled.buffer();
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long sentSyncs;
    private long doneSyncs;
    private long wantedSyncs;

    /** The sync after which the guest's clock is right. */
    private long clockSync;

    private volatile long peakBytes;
    private volatile boolean isOutOfMemory;

    AgentLink(final Channel channel, final long memoryBytes) {
        this.channel = channel;
        this.memoryBytes = memoryBytes;
        channel.config().setOption(ChannelOption.SO_RCVBUF, 2 * VmReports.MAX_OUTPUT_BYTES);
        channel.pipeline().addLast(this);
    }

    /** May be called on any thread. */
    void send(final VmOrders orders) {
        channel.writeAndFlush(orders.bytes());
    }

    /** Returns the number of a sync that starts now or later. */
    long sync() {
        wantedSyncs = sentSyncs + 1;
        startSync();
        return wantedSyncs;
    }

    private void startSync() {
        if (sentSyncs == doneSyncs && wantedSyncs > sentSyncs) {
            sentSyncs++;
            send(new VmOrders().add("sync", System.currentTimeMillis()));
        }
    }

    /** Returns whether a sync is done. If not, {@code retry} runs once after the next one. */
    boolean isDone(final long sync, final Runnable retry) {
        if (sync > doneSyncs) {
            waiting.add(retry);
        }
        return sync <= doneSyncs;
    }

    void forget(final Runnable retry) {
        waiting.remove(retry);
    }

    long clockSync() {
        return clockSync;
    }

    /** May be called on any thread. */
    void setFrozen(final boolean isFrozen) {
        onLoop(() -> clockSync = isFrozen ? Long.MAX_VALUE : sync());
    }

    /** May be called on any thread. */
    long peakBytes() {
        return peakBytes;
    }

    /** Interprets an exit status, on any thread. */
    GuestEnd endOf(final int status) {
        return status != 0 && isOutOfMemory
                ? new GuestEnd(GuestEnd.Cause.OUT_OF_MEMORY, GuestEnd.SIGKILL)
                : GuestEnd.ofStatus(status);
    }

    private void resume() {
        onLoop(this::decode);
    }

    private void onLoop(final Runnable task) {
        if (channel.isOpen()) {
            channel.eventLoop().execute(task);
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        final ByteBuf bytes = (ByteBuf) message;
        unread.discardReadBytes().writeBytes(bytes);
        bytes.release();
        decode();
    }

    private void decode() {
        try {
            if (!exit.isDone()) {
                channel.config().setAutoRead(reports.decode(unread));
            }
        } catch (final ProtocolException invalid) {
            fail("it sent " + invalid.getMessage());
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        fail("its connection closed");
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        fail("its connection failed (" + cause.getMessage() + ")");
    }

    private void fail(final String reason) {
        exit.completeExceptionally(new IOException(reason));
        channel.close();
    }

    @Override
    public int onOutput(final boolean isOfExtension, final ByteBuf bytes, final int count) {
        return (isOfExtension ? extensionOutput : output).offer(bytes, count);
    }

    @Override
    public void onOutOfMemory() {
        isOutOfMemory = true;
    }

    @Override
    public void onSynced(final long peak) throws ProtocolException {
        // An agent that answers without reading would fill the worker's memory with orders.
        if (doneSyncs == sentSyncs || !channel.isWritable()) {
            throw new ProtocolException("an answer without an order");
        }
        doneSyncs++;
        notePeak(peak);
        startSync();
        final List<Runnable> due = List.copyOf(waiting);
        waiting.clear();
        due.forEach(Runnable::run);
    }

    @Override
    public void onExited(final long peak, final int status) {
        notePeak(peak);
        exit.complete(endOf(status));
        channel.close();
    }

    private void notePeak(final long peak) {
        peakBytes = Math.max(peakBytes, Math.min(peak, memoryBytes));
    }
}
