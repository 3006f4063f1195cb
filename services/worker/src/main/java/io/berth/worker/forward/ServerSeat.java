package io.berth.worker.forward;

import io.berth.upstream.ServerConnection;
import io.berth.upstream.ServerDialer;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.sandbox.StartProblem;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One slot of an attached server, with its connection. It has one request at a time: a call or a
 * health check. The methods of {@link ActiveSandbox} hand over to the event loop, which runs the
 * rest.
 */
final class ServerSeat implements ActiveSandbox {
    private enum State {
        STARTING,
        READY,
        /** The server has failed, but the worker may still pass on runs that it has admitted. */
        ENDING,
        /** The seat stops when its request has ended. */
        LAST,
        STOPPED
    }

    final SandboxSpec spec;
    final NoticeQueue notices;
    final RunLog log;
    final EventLoop loop;
    Upstream server;

    private State state = State.STARTING;
    private ServerConnection connection;
    private long idleSinceNs;
    private HealthCheck check;
    private ForwardedCall call;

    /** Counts connection attempts, so that the result of an abandoned one is recognised. */
    private int attempts;

    ServerSeat(
            final SandboxSpec spec,
            final NoticeQueue notices,
            final RunLog log,
            final EventLoop loop) {
        this.spec = spec;
        this.notices = notices;
        this.log = log;
        this.loop = loop;
    }

    void join(final Upstream upstream) {
        server = upstream;
    }

    @Override
    public void run(final Run run) {
        loop.execute(() -> begin(run));
    }

    @Override
    public void interrupt(final Run run) {
        loop.execute(
                () -> {
                    if (call != null && call.run == run) {
                        call.abandon();
                    }
                });
    }

    @Override
    public void stop() {
        // The server may still work on a check, and its slot may be lent as soon as the seat is
        // gone.
        loop.execute(
                () -> {
                    if (check != null && call == null) {
                        stopWhenIdle();
                    } else {
                        stopNow();
                    }
                });
    }

    // ---- health

    boolean isFree() {
        return call == null && check == null && (state == State.STARTING || state == State.READY);
    }

    /** Checks the server's path, or only that it accepts a connection. */
    void check(final boolean asksPath) {
        check = new HealthCheck(this, asksPath);
        check.start();
    }

    void onChecked(final String failure, final boolean hasResponded) {
        check = null;
        idleSinceNs = System.nanoTime();
        server.onChecked(this, failure, hasResponded);
        if (call != null) {
            startCall();
        } else if (state == State.LAST) {
            stopNow();
        }
    }

    void onHealthy() {
        if (state == State.STARTING) {
            state = State.READY;
            notices.started(spec.id());
        }
    }

    /** Gives up the seat. Returns whether a start has failed, which reports a non-null reason. */
    boolean onUnhealthy(final String reason) {
        if (state == State.READY) {
            state = State.ENDING;
            notices.ending(spec.id(), () -> loop.execute(this::stopWhenIdle));
        } else if (state == State.STARTING) {
            release();
            if (reason == null) {
                notices.startFailed(spec);
            } else {
                // The function's owner reads this log, and must not learn the address.
                log.note(null, "a server is not healthy: see 'berth servers list'");
                notices.serverFailed(spec, StartProblem.of(spec, false, reason));
            }
            log.close();
            return true;
        }
        return false;
    }

    // ---- calls

    private void begin(final Run run) {
        if (state != State.STOPPED) {
            call = new ForwardedCall(this, run);
            if (check == null) {
                startCall();
            }
        }
    }

    private void startCall() {
        if (state == State.READY) {
            call.start();
        } else {
            call.endUndelivered();
        }
    }

    void onCallEnded(final boolean hasResponded) {
        call = null;
        idleSinceNs = System.nanoTime();
        if (state == State.LAST) {
            stopWhenIdle();
        } else {
            server.onCallEnded(this, hasResponded, idleSinceNs);
        }
    }

    // ---- the connection

    /** Returns the open connection if it is safe to use, or null. */
    ServerConnection reusable() {
        if (connection != null
                && (!connection.isOpen()
                        || server.dialer.hasMovedFrom(connection)
                        || System.nanoTime() - idleSinceNs >= server.timings.idleNs())) {
            disconnect();
        }
        return connection;
    }

    /**
     * Opens a new connection. One of the consumers is called, unless {@link #disconnect} is first.
     */
    void connect(final Consumer<ServerConnection> onOpen, final Consumer<String> onFailure) {
        disconnect();
        final int attempt = attempts;
        final Future<ServerConnection> opened = server.dialer.open();
        opened.addListener(
                done -> {
                    if (attempt == attempts && opened.isSuccess()) {
                        connection = opened.getNow();
                        onOpen.accept(connection);
                    } else if (attempt == attempts) {
                        onFailure.accept("cannot connect: " + ServerDialer.explain(opened.cause()));
                    } else if (opened.isSuccess()) {
                        opened.getNow().close();
                    }
                });
    }

    void disconnect() {
        attempts++;
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** A server with one thread may serve nobody else while a connection is open. */
    void closeIfIdle(final long nowNs) {
        if (call == null && check == null && nowNs - idleSinceNs >= server.timings.idleNs()) {
            disconnect();
        }
    }

    // ---- stops

    private void stopWhenIdle() {
        if (state != State.STOPPED) {
            state = State.LAST;
            if (call == null && check == null) {
                stopNow();
            }
        }
    }

    private void stopNow() {
        if (state != State.STOPPED) {
            release();
            log.close();
            notices.stopped(spec.id());
        }
    }

    private void release() {
        state = State.STOPPED;
        disconnect();
        if (check != null) {
            check.cancel();
            server.onCheckAbandoned();
        }
        if (call != null) {
            call.cancel();
        }
        check = null;
        call = null;
        server.remove(this);
    }

    /**
     * One health check, on a seat's connection. It passes with a status from 200 to 399, or without
     * a path if the server accepts a connection. Runs on the event loop.
     */
    private static final class HealthCheck implements ServerConnection.Listener {
        private final ServerSeat seat;
        private final boolean asksPath;
        private Future<?> timer;
        private boolean isReused;
        private int status;

        HealthCheck(final ServerSeat seat, final boolean asksPath) {
            this.seat = seat;
            this.asksPath = asksPath;
        }

        void start() {
            final long timeoutNs = seat.server.checkTimeoutNs();
            timer =
                    seat.loop.schedule(
                            () ->
                                    fail(
                                            "its health check took over "
                                                    + TimeUnit.NANOSECONDS.toMillis(timeoutNs)
                                                    + " ms"),
                            timeoutNs,
                            TimeUnit.NANOSECONDS);
            final ServerConnection open = asksPath ? seat.reusable() : null;
            isReused = open != null;
            if (isReused) {
                send(open);
            } else {
                seat.connect(this::send, this::fail);
            }
        }

        private void send(final ServerConnection connection) {
            if (asksPath) {
                connection.send(seat.server.requests.healthCheck(), this);
            } else {
                seat.disconnect();
                end(null, true);
            }
        }

        @Override
        public void onHead(final HttpResponse head) {
            status = head.status().code();
        }

        @Override
        public void onEnd() {
            end(status < 400 ? null : "its health check returned status " + status, true);
        }

        @Override
        public void onBroken(final String reason) {
            if (isReused && status == 0) {
                isReused = false;
                seat.connect(this::send, this::fail);
            } else {
                fail(reason);
            }
        }

        private void fail(final String reason) {
            seat.disconnect();
            end(reason, false);
        }

        private void end(final String failure, final boolean hasResponded) {
            cancel();
            seat.onChecked(failure, hasResponded);
        }

        void cancel() {
            timer.cancel(false);
        }
    }
}
