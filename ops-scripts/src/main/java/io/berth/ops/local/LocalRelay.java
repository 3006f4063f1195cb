package io.berth.ops.local;

import io.berth.concurrent.Await;
import io.berth.config.RelaySetting;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.front.BerthFrontEnd;
import io.berth.relay.LocalRelayClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Keeps the first front end of a local cluster in the process of {@code worker-0}. Both pid files
 * then name that process. While the worker is stopped, the front end has a process of its own.
 */
final class LocalRelay {
    /** The value of {@link RelaySetting#KEY}. It is relative to the worker's directory. */
    static final String SOCKET = "relay.socket";

    private static final Duration START_LIMIT = Duration.ofSeconds(30);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final LocalProcess worker;
    private final LocalProcess frontEnd;

    LocalRelay(final LocalProcess worker, final LocalProcess frontEnd) {
        this.worker = worker;
        this.frontEnd = frontEnd;
        worker.relay = this;
        frontEnd.relay = this;
    }

    /** Whether the worker with this directory takes a front end. */
    static boolean isIn(final Path home) {
        try {
            return SOCKET.equals(
                    PropertiesFile.read(home.resolve("worker.properties")).get(RelaySetting.KEY));
        } catch (final IOException unreadable) {
            return false;
        }
    }

    boolean isOn() {
        return isIn(worker.directory());
    }

    /** Returns the directory in which a process runs if it is in the relay. */
    Path home() {
        return worker.directory();
    }

    boolean holdsFrontEnd() {
        return frontEnd.isRunning() && frontEnd.identity().equals(worker.identity());
    }

    /** Starts both roles in a new process. */
    void startBoth() {
        worker.beginStart();
        frontEnd.beginStart();

        worker.launch(List.of(), List.of(settings().toString()));
        frontEnd.runsIn(worker);
    }

    /** Starts one of the two roles. */
    void start(final LocalProcess role) {
        if (role == worker || !isOn() || !join(false)) {
            role.launch(List.of(), List.of());
        }
        if (role == worker && isOn() && frontEnd.isRunning()) {
            final Optional<ProcessIdentity> former = frontEnd.identity();
            if (join(true)) {
                former.ifPresent(LocalRelay::retire);
            }
        }
    }

    /** Returns false if the front end needs a process of its own. */
    private boolean join(final boolean takesOver) {
        final long startNs = System.nanoTime();
        while (worker.isRunning()
                && !worker.identity().orElseThrow().isStopped()
                && System.nanoTime() - startNs < START_LIMIT.toNanos()) {
            try {
                final OptionalInt failure = LocalRelayClient.start(socket(), settings(), takesOver);
                if (failure.isEmpty()) {
                    frontEnd.runsIn(worker);
                }
                // A process of its own fails for the same reason, and has the exit code.
                return failure.isEmpty();
            } catch (final LocalRelayClient.Refusal refusal) {
                note("runs in a process of its own, because " + refusal.getMessage());
                return false;
            } catch (final IOException notListeningYet) {
                worker.awaitExit(Duration.ofMillis(50));
            }
        }
        return false;
    }

    private void note(final String line) {
        try {
            Files.writeString(
                    frontEnd.logFile(),
                    line + System.lineSeparator(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (final IOException ex) {
            throw new Failure("cannot write " + frontEnd.logFile() + ": " + Errors.reason(ex), ex);
        }
    }

    private static void retire(final ProcessIdentity process) {
        Signal.TERM.sendTo(process);
        if (!Await.until(STOP_LIMIT, () -> !process.isAlive())) {
            Signal.KILL.sendTo(process);
        }
    }

    /** Before the worker stops, starts the front end elsewhere. It ends here with the worker. */
    void beforeStop(final LocalProcess role) {
        if (role == worker && holdsFrontEnd() && !frontEnd.isMeantToBeDown()) {
            final long logged = frontEnd.logFile().toFile().length();
            frontEnd.launch(List.of("-D" + BerthFrontEnd.TAKES_OVER + "=true"), List.of());
            Await.until(
                    START_LIMIT,
                    Duration.ofMillis(50),
                    () ->
                            !frontEnd.isRunning()
                                    || LocalFrontEnds.saysThatItListens(frontEnd, logged));
        }
    }

    /**
     * Stops the front end alone, in place of SIGTERM. Returns false if the role needs the signal.
     */
    boolean terminate(final LocalProcess role) {
        return role == frontEnd && holdsFrontEnd() && LocalRelayClient.stop(socket());
    }

    private Path socket() {
        return worker.directory().resolve(SOCKET);
    }

    private Path settings() {
        return frontEnd.directory().resolve(LocalFrontEnds.FILE);
    }
}
