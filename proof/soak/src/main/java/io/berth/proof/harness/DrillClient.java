package io.berth.proof.harness;

import io.berth.client.transport.ClientDriver;
import io.berth.config.ConfigurationException;
import io.berth.proof.harness.DrillClientFile.Counter;
import io.berth.proof.load.CallRecorder;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.transport.DriverDirectory;
import io.berth.worker.history.History;
import io.berth.worker.history.HistoryDirectory;
import io.berth.worker.history.SourceKind;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * A client process that drills kill, pause or partition. It runs an open-loop load over many
 * sessions and records it in a {@link DrillClientFile}. Its argument is a properties file.
 *
 * <p>Calls start when all sessions are ready, or after 60 s. On SIGTERM, the process waits for open
 * calls until their deadline and prints a summary.
 */
public final class DrillClient {
    private static final int USAGE = 2;
    private static final int UNEXPECTED = 1;
    private static final long READY_LIMIT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long READY_INTERVAL_MS = 20;
    private static final long LEAST_IDLE_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long IDLE_OF_A_SESSION_NS = TimeUnit.MICROSECONDS.toNanos(2);
    private static final long MAX_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long HOOK_MARGIN_MS = 20_000;

    private final DrillClientSettings settings;
    private final PrintStream out;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final List<DrillClientThread> threads = new ArrayList<>();
    private volatile boolean stopping;

    private DrillClient(final DrillClientSettings settings, final PrintStream out) {
        this.settings = settings;
        this.out = out;
    }

    /** Runs until a signal ends it. */
    public static void main(final String[] args) {
        if (args.length != 1) {
            System.err.println("usage: DrillClient <properties file>");
            System.exit(USAGE);
        }
        try {
            new DrillClient(DrillClientSettings.load(Path.of(args[0])), System.out).run();
        } catch (final ConfigurationException | InvalidPathException ex) {
            System.err.println("drill client: " + ex.getMessage());
            System.exit(USAGE);
        } catch (final RuntimeException | InterruptedException ex) {
            System.err.println("drill client: " + ex);
            System.exit(UNEXPECTED);
        }
        System.exit(0);
    }

    private void run() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::onSignal, "drill-client-shutdown"));
        final ErrorHandler errorHandler = this::onError;
        try (History history = history();
                DriverDirectory driver =
                        DriverDirectory.take(
                                "the driver's directory",
                                settings.aeronDir(),
                                "another drill client");
                DrillClientFile file =
                        DrillClientFile.create(settings.statusFile(), settings.mostCalls())) {
            final CallRecorder recorder = new CallRecorder(history);
            file.set(Counter.SESSIONS, settings.sessions());
            if (settings.authority() == null) {
                driver.launch(
                        ClientDriver.driverContext(settings.ingress(), errorHandler)
                                .sharedIdleStrategy(idleStrategy()),
                        0);
            } else {
                ClusterTls.use(
                        settings.ingress(),
                        new TlsSettings(TlsSettings.Mode.REQUIRED, settings.authority()));
            }
            for (int thread = 0; thread < settings.threads(); thread++) {
                threads.add(new DrillClientThread(settings, file, thread, recorder, errorHandler));
            }
            final List<Thread> runners = new ArrayList<>();
            for (final DrillClientThread thread : threads) {
                final Thread runner = new Thread(thread, "drill-client-" + runners.size());
                runner.setDaemon(true);
                runner.start();
                runners.add(runner);
            }
            awaitReady(file);
            begin(file);
            for (final Thread runner : runners) {
                runner.join();
            }
            threads.forEach(CloseHelper::quietClose);
            summary(file);
        } finally {
            ended.countDown();
        }
    }

    /**
     * Idles longer with more sessions, because each driver cycle polls all their streams and would
     * otherwise take CPU time from the cluster.
     */
    private IdleStrategy idleStrategy() {
        return new BackoffIdleStrategy(
                1,
                1,
                TimeUnit.MICROSECONDS.toNanos(1),
                Math.min(MAX_IDLE_NS, LEAST_IDLE_NS + settings.sessions() * IDLE_OF_A_SESSION_NS));
    }

    private History history() {
        return settings.historyDir() == null
                ? History.NONE
                : new HistoryDirectory(settings.historyDir())
                        .open(
                                SourceKind.CLIENT,
                                settings.name(),
                                line -> out.println("drill client: " + line));
    }

    private void awaitReady(final DrillClientFile file) throws InterruptedException {
        final long limitNs = System.nanoTime() + READY_LIMIT_NS;
        while (file.get(Counter.READY) < settings.sessions()
                && System.nanoTime() - limitNs < 0
                && !stopping) {
            TimeUnit.MILLISECONDS.sleep(READY_INTERVAL_MS);
        }
        out.printf(
                "drill client: %d of %d sessions are ready%n",
                file.get(Counter.READY), settings.sessions());
        threads.stream()
                .map(DrillClientThread::lastFailure)
                .filter(failure -> !failure.isEmpty())
                .findFirst()
                .ifPresent(failure -> out.println("drill client: last failure: " + failure));
    }

    private void begin(final DrillClientFile file) {
        final long startNs = System.nanoTime();
        threads.forEach(DrillClientThread::begin);
        file.set(Counter.STARTED_NS, startNs);
    }

    private void summary(final DrillClientFile file) {
        out.printf(
                "drill client: %d calls, %d completed, %d open;"
                        + " %d sessions opened for %d, %d invokes resent%n",
                file.get(Counter.ASKED),
                file.get(Counter.COMPLETED),
                file.get(Counter.ASKED) - file.get(Counter.ENDED),
                file.get(Counter.SESSIONS_OPENED),
                settings.sessions(),
                file.get(Counter.INVOKES_RESENT));
        out.flush();
    }

    private void onError(final Throwable error) {
        final String text = error.toString().lines().findFirst().orElse("");
        synchronized (out) {
            out.println("drill client: " + text);
        }
    }

    private void onSignal() {
        stopping = true;
        threads.forEach(DrillClientThread::stop);
        try {
            ended.await(
                    TimeUnit.NANOSECONDS.toMillis(settings.deadlineNs()) + HOOK_MARGIN_MS,
                    TimeUnit.MILLISECONDS);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
