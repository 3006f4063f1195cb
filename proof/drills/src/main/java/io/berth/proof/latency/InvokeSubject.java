package io.berth.proof.latency;

import io.berth.bench.latency.InvokeDriver;
import io.berth.bench.latency.LoaderCommand;
import io.berth.bench.latency.SubjectContext;
import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.node.BerthNode;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.ClusterStarter;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Measures whole calls through client, nodes and workers to a function that returns its payload.
 */
final class InvokeSubject extends BenchCluster {
    private static final String TENANT = "bench";
    private static final String FUNCTION = "empty";
    private static final int WORKERS = 2;
    private static final int CONCURRENCY = 10_000;
    private static final int MEMORY_MB = 64;
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration LOOK = Duration.ofMillis(200);
    private static final Duration RUN_LIMIT = Duration.ofMinutes(1);
    private static final Duration START_UP = Duration.ofMillis(50);

    private final boolean isBooked;

    private InvokeSubject(final SubjectContext context, final boolean isBooked) {
        super(context, BerthNode.class.getName(), WORKERS, !isBooked);
        this.isBooked = isBooked;
    }

    /** Returns the subject in which every call goes through the Raft log. */
    static InvokeSubject invoke(final SubjectContext context) {
        return new InvokeSubject(context, false);
    }

    /** Returns the subject in which calls use bookings. */
    static InvokeSubject booked(final SubjectContext context) {
        return new InvokeSubject(context, true);
    }

    @Override
    public String name() {
        return isBooked ? "booked" : "invoke";
    }

    @Override
    public Map<String, String> settings() {
        final Map<String, String> settings = super.settings();
        settings.put("workers", Integer.toString(WORKERS));
        settings.put("payload and result", InvokeDriver.PAYLOAD_LENGTH + " bytes, handler in Java");
        return settings;
    }

    @Override
    public void start() {
        super.start();
        new ClusterStarter(local(), line -> {}).startWorkers(Duration.ZERO);
        try (AdminSession cell = AdminSession.connect(ClusterHandle.of(ingress()), START_LIMIT)) {
            createFunction(cell);
            // This takes a while: further starts wait until the slow first start has finished.
            final boolean started =
                    Await.until(
                            START_LIMIT,
                            LOOK,
                            () -> cell.status().sandboxesIdle() >= InvokeDriver.OUTSTANDING);
            if (!started) {
                throw new Failure("the sandboxes did not start");
            }
        }
    }

    private void createFunction(final AdminSession cell) {
        cell.setTenant(TENANT, CONCURRENCY);
        cell.setPolicy(cell.policy().settings().withProvisionSize(CONCURRENCY));
        final Path jar = local().directory().resolve("empty.jar");
        cell.createFunction(
                Harness.provisioned(TENANT, FUNCTION, InvokeDriver.OUTSTANDING)
                        .with(FunctionJar.asCode(jar, EmptyHandler.class))
                        .with(
                                s -> {
                                    s.timeoutNs = RUN_LIMIT.toNanos();
                                    s.expectedStartUpNs = START_UP.toNanos();
                                    s.memoryMb = MEMORY_MB;
                                    s.maxQueued = CONCURRENCY;
                                }));
    }

    @Override
    public LoaderCommand loader() {
        return new LoaderCommand(
                InvokeDriver.class.getName(),
                List.of(ingress(), TENANT, FUNCTION, Boolean.toString(isBooked)),
                pauseOptions());
    }

    @Override
    public void check() {
        super.check();
        checkCell();
    }
}
