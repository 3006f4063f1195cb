package io.berth.front.proxy;

import io.berth.client.InvokeOptions;
import io.berth.client.loans.Borrowing;
import io.berth.front.http.Request;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/** Sends requests to attached servers, and streams their responses back. Thread-safe. */
public final class Proxy implements AutoCloseable {
    final Borrowing borrowing;
    final long waitNs;
    final boolean mayWait;
    final Consumer<String> log;

    private final boolean isOnWorkersHost;
    private final Map<EventLoop, LoopState> loops = new ConcurrentHashMap<>();

    /**
     * @param options says how long requests wait for a slot, and whether they do at a limit.
     * @param isOnWorkersHost whether a loopback address means the same here as for the workers.
     */
    public Proxy(
            final Borrowing borrowing,
            final InvokeOptions options,
            final boolean isOnWorkersHost,
            final Consumer<String> log) {
        this.isOnWorkersHost = isOnWorkersHost;
        this.borrowing = borrowing;
        this.log = log;
        waitNs = options.beginWithinNs() > 0 ? options.beginWithinNs() : options.deadlineNs();
        mayWait = options.mayWait();
    }

    /** Passes a request through, or has a worker do so if this front end cannot. */
    public void pass(final PassedCall call) {
        final Request request = call.request();
        final EventLoop loop = request.exchange().loop();
        if (!loop.inEventLoop()) {
            loop.execute(() -> pass(call));
            return;
        }
        final LoopState state = loops.get(loop);
        new ProxiedRequest(
                        this,
                        state != null ? state : loops.computeIfAbsent(loop, LoopState::new),
                        call)
                .start();
    }

    /** On another host, a loopback address would lead to some other program. */
    boolean mayDial(final ServerPool server) {
        return isOnWorkersHost || !server.isLoopback;
    }

    /** Returns whether no server has a request of this front end. */
    public boolean isIdle() {
        return loops.values().stream().allMatch(state -> state.requests == 0);
    }

    @Override
    public void close() {
        for (final LoopState state : loops.values()) {
            try {
                state.loop.submit(state::close).awaitUninterruptibly();
            } catch (final RejectedExecutionException ignored) {
                // The loop has ended, and has closed its channels.
            }
        }
    }

    /** Returns whether a host's name or address always means the machine that uses it. */
    public static boolean isLoopback(final String host) {
        final InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
        return address == null
                ? host.matches("(?i)(.*\\.)?localhost\\.?")
                : address.isLoopbackAddress() || address.isAnyLocalAddress();
    }
}
