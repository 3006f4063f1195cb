package io.berth.worker.forward;

import io.berth.transport.EventLoops;
import io.berth.upstream.AbandonedRequest;
import io.berth.upstream.ServerDialer;
import io.berth.wire.ServerAddress;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Starts the seats of attached servers. They all share one event loop. */
public final class Forwarder implements ActiveSandbox.Starter, AutoCloseable {
    private record Key(long functionId, ServerAddress address) {}

    private final Timings timings;
    private final ServerDialer.Names names;
    private final boolean ownsLoop;
    private EventLoop loop;

    /** Only the event loop uses this. */
    private final Map<Key, Upstream> servers = new HashMap<>();

    /**
     * The intervals and timeouts of forwarding, in nanoseconds.
     *
     * @param checkIntervalNs the time between two health checks of a server.
     * @param checkTimeoutNs how long a health check may take, and a connection attempt.
     * @param idleNs how long an unused connection is kept. It is below the keep-alive times of
     *     common servers, because a request that meets a closing connection has an unknown outcome.
     * @param abandonedNs how long a request keeps its slot after its timeout, if its server is
     *     silent.
     */
    record Timings(long checkIntervalNs, long checkTimeoutNs, long idleNs, long abandonedNs) {
        static final Timings DEFAULTS =
                new Timings(
                        TimeUnit.SECONDS.toNanos(2),
                        ServerDialer.TIMEOUT_NS,
                        TimeUnit.SECONDS.toNanos(1),
                        AbandonedRequest.LONGEST_WAIT_NS);
    }

    /** {@code sharedLoop} is the event loop to use, or null to start one with the first seat. */
    public Forwarder(final EventLoop sharedLoop) {
        this(sharedLoop, Timings.DEFAULTS, InetAddress::getAllByName);
    }

    Forwarder(final EventLoop sharedLoop, final Timings timings, final ServerDialer.Names names) {
        this.timings = timings;
        this.names = names;
        loop = sharedLoop;
        ownsLoop = sharedLoop == null;
    }

    @Override
    public synchronized ActiveSandbox start(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog output) {
        final Key key = new Key(spec.functionId(), ServerAddress.ofCode(spec.code()));
        if (loop == null) {
            loop = EventLoops.open(1, "berth-forwarder").next();
        }
        final ServerSeat seat = new ServerSeat(spec, notices, output, loop);
        loop.execute(() -> servers.computeIfAbsent(key, this::open).add(seat));
        return seat;
    }

    private Upstream open(final Key key) {
        return new Upstream(key.address, loop, timings, names, () -> servers.remove(key));
    }

    @Override
    public synchronized void close() {
        if (ownsLoop && loop != null) {
            loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
