package io.berth.front;

import io.berth.config.ConfigurationException;
import io.berth.control.NodeListWatch;
import io.berth.control.SelfRestart;
import io.berth.metrics.HttpAddress;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of a front end from its settings file, in a process of its own or in a worker's.
 * Thread-safe.
 */
public final class FrontEndRun {
    private static final int UNEXPECTED = 1;
    private static final int IN_USE = 3;
    private static final Duration WATCH = Duration.ofSeconds(1);

    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private final Consumer<String> log;
    private NodeListWatch nodes;
    private FrontEnd frontEnd;
    private boolean hasMoved;

    private FrontEndRun(final Consumer<String> log) {
        this.log = log;
    }

    /**
     * Starts a front end. If that fails, the log says why and the run has ended already.
     *
     * @param takesOver whether another run with these settings still serves, and is stopped next.
     */
    public static FrontEndRun start(
            final Path file,
            final Consumer<String> log,
            final SharedProcess process,
            final boolean takesOver) {
        return start(file, log, process, takesOver, () -> {});
    }

    /** Like the other {@code start}. The port opens only when {@code beforeListening} returns. */
    public static FrontEndRun start(
            final Path file,
            final Consumer<String> log,
            final SharedProcess process,
            final boolean takesOver,
            final Runnable beforeListening) {
        final FrontEndRun run = new FrontEndRun(log);
        try {
            run.listen(file, process, takesOver, beforeListening);
        } catch (final ConfigurationException problem) {
            run.fail(BerthFrontEnd.USAGE, problem.getMessage());
        } catch (final RuntimeException problem) {
            run.fail(UNEXPECTED, "did not start: " + problem);
        }
        return run;
    }

    private synchronized void listen(
            final Path file,
            final SharedProcess process,
            final boolean takesOver,
            final Runnable beforeListening) {
        final FrontEndSettings settings =
                process == SharedProcess.NONE
                        ? FrontEndSettings.load(file, log)
                        : FrontEndSettings.loadForRelay(file, log);
        ClusterTls.useInProcess(settings.tls().internal().checked());
        final Path key = settings.keyFile();
        nodes =
                NodeListWatch.start(
                        settings.ingress(),
                        key == null ? null : key.resolveSibling(BerthFrontEnd.NODES_FILE),
                        log);
        DriverSetup.forService(
                settings.responsePorts().first(), settings.responsePorts().last(), log);
        final SelfRestart restart =
                new SelfRestart(
                        file,
                        FrontEnd::check,
                        () -> {
                            log.accept("exits for a rolling restart");
                            stop();
                        });
        try {
            final FrontEnd created = new FrontEnd(settings, log, process);
            beforeListening.run();
            if (takesOver) {
                created.takeOver(restart);
            } else {
                created.start(restart);
            }
            frontEnd = created;
        } catch (final FrontDoor.PortFailure problem) {
            fail(IN_USE, problem.getMessage());
            return;
        } catch (final IOException problem) {
            fail(
                    IN_USE,
                    "%s=%s can't be used (%s): give an address of this host and a free TCP port"
                            .formatted(HttpAddress.KEY, settings.url(), problem.getMessage()));
            return;
        }
        log.accept(
                BerthFrontEnd.LISTENS
                        + settings.url()
                        + (!settings.requiresAccessKeys() ? ", without access keys" : ""));
    }

    private void fail(final int code, final String reason) {
        log.accept(reason);
        end(code);
    }

    public boolean hasEnded() {
        return exitCode.isDone();
    }

    /** Waits until the run has been stopped or has failed, and returns its exit code. */
    public int awaitEnd() {
        while (exitCode.copy()
                        .completeOnTimeout(null, WATCH.toMillis(), TimeUnit.MILLISECONDS)
                        .join()
                == null) {
            endUnlessLive();
        }
        return exitCode.join();
    }

    private synchronized void endUnlessLive() {
        if (!hasEnded() && frontEnd.whyNotLive() != null) {
            fail(UNEXPECTED, "ends: " + frontEnd.whyNotLive());
        }
    }

    /** Lets the open calls finish, and returns when the run has ended. */
    public void stop() {
        end(0);
    }

    /** Like {@link #stop}, but without failing {@code /ready}: another run has taken over. */
    public synchronized void handOver() {
        if (!hasEnded()) {
            frontEnd.handOver();
            hasMoved = true;
            end(0);
        }
    }

    private synchronized void end(final int code) {
        if (hasEnded()) {
            return;
        }
        try {
            if (frontEnd != null) {
                frontEnd.close();
                log.accept(hasMoved ? "has moved, and left its previous process" : "has ended");
            }
            if (nodes != null) {
                nodes.close();
            }
        } finally {
            exitCode.complete(code);
        }
    }
}
