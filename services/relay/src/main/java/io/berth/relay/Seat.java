package io.berth.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndRun;
import io.berth.front.SharedProcess;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The place for one front end in a relay. A service's front end stays while its {@link Standby} is
 * connected. That of a local cluster stays until a command stops it. Thread-safe.
 */
final class Seat {
    /** How long a stopping worker waits for the front end to start elsewhere. */
    private static final Duration MOVE_LIMIT = Duration.ofSeconds(20);

    private final SharedProcess process;
    private final Compatibility worker;
    private final Executor threads =
            task -> BackgroundThread.daemon("berth-relay-seat", task).start();
    private Guest guest;
    private boolean isClosed;

    /** A front end with either the connection of its standby or, in a local cluster, a pid file. */
    private static final class Guest {
        private final FrontEndRun run;
        private final RelaySocket standby;
        private final Path pidFile;
        private volatile boolean isStopping;

        Guest(final FrontEndRun run, final RelaySocket standby, final Path pidFile) {
            this.pidFile = pidFile;
            this.run = run;
            this.standby = standby;
        }

        void stop() {
            isStopping = true;
            run.stop();
        }

        void handOver() {
            isStopping = true;
            run.handOver();
        }
    }

    Seat(final SharedProcess process, final Compatibility worker) {
        this.process = process;
        this.worker = worker;
    }

    /** Serves the requests on this socket from now on. */
    void serve(final ServerSocketChannel server, final Consumer<String> log) {
        threads.execute(
                () -> {
                    try {
                        while (server.isOpen()) {
                            final RelaySocket peer = new RelaySocket(server.accept());
                            threads.execute(() -> serve(peer));
                        }
                    } catch (final IOException failure) {
                        log.accept(
                                "warning: no further front end can join this process: " + failure);
                    }
                });
    }

    private void serve(final RelaySocket peer) {
        try (peer) {
            final List<String> message = peer.receive();
            if (message.get(0).equals(RelaySocket.HOST)) {
                host(peer, HostRequest.of(message));
            } else if (message.get(0).equals(RelaySocket.STOP)) {
                stopGuest();
            }
        }
    }

    private void host(final RelaySocket peer, final HostRequest request) {
        final Guest seated = seat(request, peer);
        if (seated == null) {
            // A standby asks again only when this process has gone.
            peer.receive();
        } else if (seated.run.hasEnded()) {
            peer.send(RelaySocket.ENDED, Integer.toString(seated.run.awaitEnd()));
            peer.receive();
        } else {
            peer.send(RelaySocket.LISTENS);
            if (seated.standby != null) {
                threads.execute(
                        () -> {
                            if (peer.receive().get(0).equals(RelaySocket.MOVED)) {
                                seated.handOver();
                            } else {
                                seated.stop();
                            }
                        });
                peer.send(RelaySocket.ENDED, Integer.toString(seated.run.awaitEnd()));
            }
        }
    }

    /** Returns the started front end, or null if it was refused. */
    private synchronized Guest seat(final HostRequest request, final RelaySocket peer) {
        if (guest != null && guest.isStopping) {
            guest.run.awaitEnd();
        }
        final Optional<String> obstacle =
                isClosed
                        ? Optional.of("the worker is stopping")
                        : guest != null && !guest.run.hasEnded()
                                ? Optional.of("another front end shares the worker's process")
                                : request == null
                                        ? Optional.of(
                                                "the worker runs another version of Berth until it is restarted")
                                        : worker.obstacle(
                                                request.settings(),
                                                request.build(),
                                                request.environment());
        if (obstacle.isPresent()) {
            peer.send(RelaySocket.REFUSED, obstacle.get());
            return null;
        }
        if (request.isLocal()) {
            startLocal(request.settings(), request.takesOver());
        } else {
            guest =
                    new Guest(
                            FrontEndRun.start(
                                    request.settings(),
                                    line -> peer.send(RelaySocket.LOG, line),
                                    process,
                                    request.takesOver()),
                            peer,
                            null);
        }
        return guest;
    }

    /** Starts the front end of a local cluster, whose log and pid file are beside its settings. */
    synchronized FrontEndRun startLocal(final Path settings, final boolean takesOver) {
        final Path home = settings.toAbsolutePath().getParent();
        final PrintStream log = open(home.resolve(home.getFileName() + ".log"));
        final FrontEndRun run =
                FrontEndRun.start(settings, BerthFrontEnd.logTo(log), process, takesOver);
        final Path pidFile = home.resolve("pid");
        guest = new Guest(run, null, pidFile);
        threads.execute(
                () -> {
                    run.awaitEnd();
                    if (namesThisProcess(pidFile)) {
                        pidFile.toFile().delete();
                    }
                    if (log != System.err) {
                        log.close();
                    }
                });
        return run;
    }

    private static PrintStream open(final Path log) {
        try {
            return new PrintStream(new FileOutputStream(log.toFile(), true), true, UTF_8);
        } catch (final IOException unwritable) {
            return System.err;
        }
    }

    /** After a takeover, the file names the front end's new process. */
    private static boolean namesThisProcess(final Path pidFile) {
        try {
            return Files.readString(pidFile).startsWith(ProcessHandle.current().pid() + " ");
        } catch (final IOException absent) {
            return false;
        }
    }

    private synchronized Guest current() {
        return guest;
    }

    /** Lets the front end finish its calls, and returns when it has ended. */
    void stopGuest() {
        final Guest seated = current();
        if (seated != null) {
            seated.stop();
        }
    }

    /**
     * Returns when the front end no longer needs the worker: it has ended, or it serves elsewhere.
     */
    void vacate() {
        final Guest seated;
        synchronized (this) {
            seated = isClosed ? null : guest;
            isClosed = true;
        }
        if (seated == null || seated.run.hasEnded()) {
            return;
        }
        if (seated.standby != null) {
            seated.standby.send(RelaySocket.LEAVE);
            Await.until(MOVE_LIMIT, () -> seated.isStopping || seated.run.hasEnded());
        } else if (namesThisProcess(seated.pidFile)) {
            seated.stop();
        } else {
            seated.handOver();
        }
    }
}
