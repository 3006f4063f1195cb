package io.berth.relay;

import io.berth.client.transport.LocalWorker;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessLog;
import io.berth.config.RelaySetting;
import io.berth.errors.Errors;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndRun;
import io.berth.front.SharedProcess;
import io.berth.front.http.HttpServer;
import io.berth.transport.EventLoops;
import io.berth.worker.BerthWorker;
import io.berth.worker.Companion;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The main class of a worker that a front end may join. Its arguments are the worker's settings
 * file and, in a local cluster, that of a front end to start at once. The exit codes are the
 * worker's, or the front end's if that does not start. Without {@code berth.relay.socket}, it is a
 * plain worker.
 */
public final class BerthRelay implements Companion {
    private final EventLoopGroup loops = EventLoops.open(HttpServer.THREADS, "berth-relay");
    private final EventLoop loop = loops.next();
    private final LocalWorker link = new LocalWorker(this::onLoop);
    private final ProcessLog log = new ProcessLog(System.err, "berth worker");
    private final Seat seat;

    private final Path socket;
    private volatile boolean hasTriedSocket;
    private volatile boolean ownsSocket;

    private BerthRelay(final Path settings, final Path socket) {
        this.socket = socket;
        seat = new Seat(new SharedProcess(loops, link), new Compatibility(settings));
    }

    public static void main(final String[] args) {
        if (args.length < 1 || args.length > 2) {
            System.err.println(
                    "usage: BerthRelay <worker's properties file> [<front end's properties file>]");
            System.exit(BerthFrontEnd.USAGE);
        }
        BerthWorker.prepareProcess();
        BerthFrontEnd.prepareProcess();
        final Path settings = Path.of(args[0]);
        final BerthRelay relay = open(settings);
        if (relay != null && args.length == 2) {
            final FrontEndRun run = relay.seat.startLocal(Path.of(args[1]), false);
            if (run.hasEnded()) {
                System.exit(run.awaitEnd());
            }
            relay.listen();
        }
        BerthWorker.runAndExit(settings, relay);
    }

    /** Returns null if the worker runs alone. */
    private static BerthRelay open(final Path settings) {
        try {
            final Path socket = RelaySocket.namedIn(settings);
            return socket == null ? null : new BerthRelay(settings, socket);
        } catch (final ConfigurationException invalid) {
            return null; // The worker reports it.
        }
    }

    private void listen() {
        hasTriedSocket = true;
        try {
            seat.serve(RelaySocket.listen(socket), log);
            ownsSocket = true;
        } catch (final IOException failure) {
            log.accept(
                    "warning: no front end can join this process, because %s=%s cannot be used: %s"
                            .formatted(RelaySetting.KEY, socket, Errors.reason(failure)));
        }
    }

    private void onLoop(final Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public LocalWorker link() {
        return link;
    }

    /** A worker that fails at each start must not take a serving front end down with it. */
    @Override
    public void onStarted() {
        if (!hasTriedSocket) {
            listen();
        }
    }

    @Override
    public void beforeDrain() {
        seat.vacate();
    }

    @Override
    public void beforeExit() {
        seat.stopGuest();
        if (ownsSocket) {
            socket.toFile().delete();
        }
    }
}
