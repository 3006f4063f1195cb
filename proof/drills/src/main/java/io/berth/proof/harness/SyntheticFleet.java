package io.berth.proof.harness;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.config.ProcessLog;
import io.berth.config.ProcessProperties;
import io.berth.ops.local.KeyFiles;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.worker.WorkerAgent;
import io.berth.worker.WorkerContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

/**
 * A process that runs many real worker agents for synthetic functions. Each has its own session and
 * ports, and each group of workers shares a media driver and a thread.
 */
public final class SyntheticFleet {
    /** Each worker takes two ports, and a process has a block of 500. */
    public static final int MAX_WORKERS = 240;

    private static final String COUNT = "fleet.workers";
    private static final String KEYS = "berth.keys.file";
    private static final String LOGIN = "a session request was sent by ";
    private static final int ZONES = 3;

    /**
     * Workers per thread. Each worker blocks the thread while it connects to a new leader, so in a
     * larger group the other workers' leases would expire.
     */
    private static final int GROUP_SIZE = 60;

    private static final int MAX_DRIVER_TURNS = 8;

    /** The fleet stands in for other machines, so it must leave the CPUs to the nodes. */
    private static final long IDLE_MS = 15;

    /** The driver's counter capacity to reserve per worker, expressed in streams. */
    private static final int STREAMS_PER_WORKER = 32;

    /** The delay between worker starts, since a real fleet does not start in one instant either. */
    private static final long START_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Path home;
    private final ProcessProperties settings;
    private final ProcessLog log = new ProcessLog(System.err, "synthetic fleet");
    private final AtomicLong errors = new AtomicLong();
    private final FreePorts ports = new FreePorts();

    private SyntheticFleet(final Path file) {
        home = file.toAbsolutePath().getParent();
        settings = ProcessProperties.load(file);
    }

    /** Gives the nodes a key for each of the workers, and starts the process. */
    public static LocalProcess start(final LocalCluster cluster, final int count) {
        final Path keys = KeyFiles.nodesFile(cluster.directory().resolve("keys"));
        KeyFile.add(
                keys,
                IntStream.range(0, count).mapToObj(i -> KeyFile.Entry.random(name(i), 1)).toList());
        final LocalProcess process =
                cluster.addClient(
                        "fleet",
                        SyntheticFleet.class.getName(),
                        List.of("-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
                        false,
                        Map.of(COUNT, Integer.toString(count), KEYS, keys.toString()));
        cluster.start(process);
        return process;
    }

    /** Returns the worker's name for each session request, oldest first. */
    public static List<String> logins(final LocalProcess fleet) {
        try (Stream<String> lines = Files.lines(fleet.logFile())) {
            return lines.filter(line -> line.contains(LOGIN))
                    .map(line -> line.substring(line.indexOf(LOGIN) + LOGIN.length()))
                    .toList();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Takes the path of its properties file, and runs until it is killed or a worker halts. */
    public static void main(final String[] args) throws IOException, InterruptedException {
        new SyntheticFleet(Path.of(args[0])).run();
        System.exit(1);
    }

    private void run() throws IOException, InterruptedException {
        final int count = settings.number(COUNT, 1, 1, MAX_WORKERS);
        final List<WorkerContext> contexts = new ArrayList<>();
        for (int worker = 0; worker < count; worker++) {
            contexts.add(context(worker));
        }
        final CountDownLatch ended = new CountDownLatch(1);
        final long startNs = System.nanoTime();
        for (int i = 0; i < count; i += GROUP_SIZE) {
            final int first = i;
            final List<WorkerContext> group =
                    contexts.subList(first, Math.min(count, first + GROUP_SIZE));
            new Thread(
                            () -> {
                                try {
                                    runGroup(group, startNs + first * START_INTERVAL_NS);
                                } finally {
                                    ended.countDown();
                                }
                            },
                            name(first))
                    .start();
        }
        ended.await();
    }

    private void runGroup(final List<WorkerContext> group, final long startNs) {
        final List<WorkerAgent> workers = new ArrayList<>();
        final long[] logins = new long[group.size()];
        final ErrorHandler errorHandler =
                problem -> {
                    errors.incrementAndGet();
                    log.accept("error: " + problem);
                };
        try (DriverDirectory directory = DriverDirectory.takeNew("berth-fleet-");
                MediaDriver driver =
                        directory.launch(
                                DriverSetup.withCountersFor(
                                                DriverSetup.newContext(),
                                                STREAMS_PER_WORKER * group.size())
                                        .threadingMode(ThreadingMode.INVOKER)
                                        .asyncExecutorEnabled(false)
                                        .publicationTermBufferLength(1 << 20)
                                        .errorHandler(errorHandler),
                                0);
                Aeron aeron =
                        Aeron.connect(
                                DriverSetup.newClientContext(driver.aeronDirectoryName())
                                        .driverAgentInvoker(driver.sharedAgentInvoker())
                                        .useConductorAgentInvoker(true)
                                        .errorHandler(errorHandler)
                                        .subscriberErrorHandler(errorHandler))) {
            // Workers get a no-op driver, so that the shared driver is not polled once per worker.
            final AgentInvoker noDriver = new AgentInvoker(errorHandler, null, new NoWork());
            final IdleStrategy idle = new SleepingMillisIdleStrategy(IDLE_MS);
            long nextStartNs = startNs;
            while (true) {
                if (workers.size() < group.size() && System.nanoTime() - nextStartNs >= 0) {
                    workers.add(
                            new WorkerAgent(
                                    group.get(workers.size()), noDriver, aeron, errors, log));
                    nextStartNs = System.nanoTime() + START_INTERVAL_NS;
                }
                runDriver(driver.sharedAgentInvoker());
                for (int i = 0; i < workers.size(); i++) {
                    final WorkerAgent worker = workers.get(i);
                    worker.doWork();
                    if (logins[i] < worker.logins()) {
                        logins[i]++;
                        log.accept(LOGIN + group.get(i).settings().name());
                    }
                    if (worker.haltReason() != null) {
                        log.accept("a worker has halted: " + worker.haltReason());
                        return;
                    }
                }
                runDriver(driver.sharedAgentInvoker());
                idle.idle();
            }
        }
    }

    /** Polls the driver repeatedly, because it handles only one command per duty cycle. */
    private static void runDriver(final AgentInvoker driver) {
        int turns = 1;
        while (driver.invoke() > 0 && turns < MAX_DRIVER_TURNS) {
            turns++;
        }
    }

    private WorkerContext context(final int worker) throws IOException {
        final Path file = home.resolve(name(worker) + ".properties");
        Files.write(
                file,
                List.of(
                        "berth.worker.name=" + name(worker),
                        "berth.worker.endpoint=127.0.0.1:" + ports.nextPair(),
                        "berth.worker.zone=" + worker % ZONES,
                        "berth.cluster.ingress=" + settings.text("berth.cluster.ingress"),
                        KEYS + "=" + settings.text(KEYS)));
        return WorkerContext.load(file);
    }

    private static String name(final int worker) {
        return "fleet-" + worker;
    }

    private static final class NoWork implements Agent {
        @Override
        public int doWork() {
            return 0;
        }

        @Override
        public String roleName() {
            return "no-work";
        }
    }
}
