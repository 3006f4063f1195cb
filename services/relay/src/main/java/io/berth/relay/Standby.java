package io.berth.relay;

import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.ConfigurationException;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndRun;
import io.berth.front.SharedProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The main class of a front end's service. The front end runs in the relay that {@code
 * berth.relay.socket} names whenever that takes it, and otherwise in this process. Its log, signals
 * and exit codes are this process's in either case.
 */
public final class Standby {
    /** At a host's start, the worker gets this long to open its socket. */
    private static final Duration FIRST_WAIT = Duration.ofSeconds(3);

    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final Consumer<String> log = BerthFrontEnd.logTo(System.err);
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Path settings;
    private final Path socket;

    /** Read now, because an upgrade may replace the files before a worker starts. */
    private final String build = Compatibility.BUILD;

    /** The run in this process, or null. */
    private FrontEndRun own;

    /** The latest run in this process that the relay has taken over, or null. */
    private FrontEndRun former;

    /** The connection to the relay that was asked to run the front end, or null. */
    private RelaySocket relay;

    /** Whether the front end runs in the relay, and has not been asked to leave. */
    private boolean isHosted;

    /** Whether the relay has yet to respond to the request. */
    private volatile boolean isAsking;

    private boolean isStopping;

    private Standby(final Path settings, final Path socket) {
        this.settings = settings;
        this.socket = socket;
    }

    public static void main(final String[] args) {
        final Path socket = args.length == 1 ? socketIn(Path.of(args[0])) : null;
        if (socket == null) {
            BerthFrontEnd.main(args);
            return;
        }
        BerthFrontEnd.prepareProcess();
        final Standby standby = new Standby(Path.of(args[0]), socket);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> Runtime.getRuntime().halt(standby.stop()),
                                "berth-front-shutdown"));
        BackgroundThread.daemon("berth-standby", standby::run).start();
        System.exit(standby.exitCode.join());
    }

    private static Path socketIn(final Path settings) {
        try {
            return RelaySocket.namedIn(settings);
        } catch (final ConfigurationException invalid) {
            return null; // The front end reports it.
        }
    }

    private void run() {
        if (!Await.until(FIRST_WAIT, PAUSE, this::askRelay)) {
            log.accept("runs in a process of its own until a worker opens " + socket);
            startOwn(false);
        }
        while (!exitCode.isDone()) {
            if (relay() != null) {
                follow(relay());
            }
            Await.until(Duration.ofHours(1), PAUSE, this::askRelay);
        }
    }

    private synchronized RelaySocket relay() {
        return relay;
    }

    private synchronized boolean askRelay() {
        try {
            if (!isStopping) {
                relay = RelaySocket.connect(socket);
                isAsking = true;
                new HostRequest(
                                settings,
                                build,
                                Compatibility.settingsIn(System.getenv()),
                                own != null)
                        .sendTo(relay);
            }
            return relay != null;
        } catch (final IOException noWorker) {
            return false;
        }
    }

    /** Handles the relay's messages until it has gone. */
    private void follow(final RelaySocket connection) {
        List<String> message = connection.receive();
        while (!message.get(0).equals(RelaySocket.CLOSED)) {
            switch (message.get(0)) {
                case RelaySocket.LOG -> log.accept(message.get(1));
                case RelaySocket.LISTENS -> stopOwn();
                case RelaySocket.LEAVE -> leave(connection);
                case RelaySocket.REFUSED -> {
                    log.accept("runs in a process of its own, because " + message.get(1));
                    startOwn(false);
                }
                case RelaySocket.ENDED -> onEnded(Integer.parseInt(message.get(1)));
                default -> {}
            }
            isAsking &= message.get(0).equals(RelaySocket.LOG);
            message = connection.receive();
        }
        onRelayGone();
    }

    private synchronized void leave(final RelaySocket connection) {
        log.accept("moves to a process of its own, because the worker is stopping");
        isHosted = false;
        startOwn(true);
        connection.send(own == null || own.hasEnded() ? RelaySocket.STOP : RelaySocket.MOVED);
    }

    private synchronized void onEnded(final int code) {
        if (own == null) {
            exitCode.complete(code);
        } else if (code != 0) {
            log.accept("keeps running in a process of its own, with its previous settings");
        }
    }

    private synchronized void onRelayGone() {
        relay.close();
        relay = null;
        isAsking = false;
        if (isStopping && own == null) {
            exitCode.complete(0);
        }
        if (isHosted && !exitCode.isDone()) {
            log.accept("moves to a process of its own, because the worker has exited");
        }
        isHosted = false;
        // A former run that still drains has the port of the metrics.
        startOwn(former != null && !former.hasEnded());
    }

    private synchronized void startOwn(final boolean takesOver) {
        if (own == null && !isStopping && !exitCode.isDone()) {
            final FrontEndRun run = FrontEndRun.start(settings, log, SharedProcess.NONE, takesOver);
            own = run;
            BackgroundThread.daemon("berth-standby-watch", () -> onOwnEnded(run, run.awaitEnd()))
                    .start();
        }
    }

    private void onOwnEnded(final FrontEndRun run, final int code) {
        // A rolling restart takes a run that is starting in the relay for the restarted front end,
        // and continues with the next host. That run must therefore stay.
        Await.until(RESPONSE_LIMIT, () -> !isAsking);
        synchronized (this) {
            if (own == run) {
                exitCode.complete(code);
            }
        }
    }

    /** The calls that are still open here finish in the background. */
    private synchronized void stopOwn() {
        log.accept("runs in the worker's process");
        isHosted = true;
        if (own != null) {
            BackgroundThread.daemon("berth-standby-drain", own::handOver).start();
            former = own;
            own = null;
        }
    }

    /** Stops the front end wherever it runs, and returns the exit code. */
    private int stop() {
        final FrontEndRun run;
        final FrontEndRun draining;
        synchronized (this) {
            isStopping = true;
            draining = former;
            run = own;
            if (relay != null) {
                relay.send(RelaySocket.STOP);
            } else if (run == null) {
                exitCode.complete(0);
            }
        }
        if (run != null) {
            run.stop();
        }
        if (draining != null) {
            draining.awaitEnd();
        }
        return exitCode.join();
    }
}
