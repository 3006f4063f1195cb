package io.berth.proof.harness;

import io.berth.client.InvokeClientContext;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.DrillClientFile.Counter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Starts and observes a {@link DrillClient}, which stops with its cluster. Not thread safe. */
public final class DrillClientProcess implements AutoCloseable {
    private static final List<String> JVM_OPTIONS =
            List.of("-Xms64m", "-Xmx768m", "-XX:TieredStopAtLevel=1");

    private final LocalCluster cluster;
    private final String name;
    private final Duration deadline;
    private final Map<String, String> properties = new LinkedHashMap<>();
    private boolean lowPriority;
    private LocalProcess process;
    private DrillClientFile calls;

    /** {@code name} must be unique in the cluster. {@code shape} is the load of all sessions. */
    public DrillClientProcess(
            final LocalCluster cluster, final String name, final LoadShape shape) {
        this.cluster = cluster;
        this.name = name;
        deadline = shape.deadline();
        set(DrillClientSettings.NAME, name);
        set(DrillClientSettings.BOOKINGS, shape.mayBook() && new InvokeClientContext().bookings());
        if (cluster.history().isOn()) {
            set(DrillClientSettings.HISTORY_DIR, cluster.history().directory());
        }
        LocalLinks.authorityOf(cluster).ifPresent(file -> set(DrillClientSettings.AUTHORITY, file));
        set(DrillClientSettings.TENANT, shape.tenant());
        set(DrillClientSettings.FUNCTION, shape.function());
        set(DrillClientSettings.RATE, shape.ratePerSecond());
        set(DrillClientSettings.RUN, shape.runTime().toNanos() + "ns");
        set(DrillClientSettings.DEADLINE, deadline.toNanos() + "ns");
    }

    private DrillClientProcess set(final String key, final Object value) {
        properties.put(key, value.toString());
        return this;
    }

    /** Sets the number of sessions, 1 to 1000. The default is 1. */
    public DrillClientProcess sessions(final int count) {
        return set(DrillClientSettings.SESSIONS, count);
    }

    /** Sets the number of threads that run the sessions, 1 to 16. The default is 1. */
    public DrillClientProcess threads(final int count) {
        return set(DrillClientSettings.THREADS, count);
    }

    /** Lowers the process's CPU priority, so that its many sessions do not slow the cluster. */
    public DrillClientProcess lowPriority() {
        lowPriority = true;
        return this;
    }

    /** Sets the number of request slots per session. The default is 256. */
    public DrillClientProcess slots(final int count) {
        return set(DrillClientSettings.SLOTS, count);
    }

    /** Makes the client keep standing bookings, as a front end does. */
    public DrillClientProcess standingBookings() {
        return set(DrillClientSettings.STANDING, true);
    }

    /** Sets the address at which the nodes reach the client. By default it is detected. */
    public DrillClientProcess egressAddress(final String address) {
        return set(DrillClientSettings.EGRESS_ADDRESS, address);
    }

    /** Starts the process without waiting for it to be ready. */
    public DrillClientProcess start() {
        final Path status = cluster.directory().resolve(name).resolve("calls");
        set(DrillClientSettings.STATUS_FILE, status);
        process =
                cluster.addClient(
                        name, DrillClient.class.getName(), JVM_OPTIONS, lowPriority, properties);
        cluster.start(process);
        return this;
    }

    /** Waits until its sessions are ready and its calls have begun. */
    public DrillClientProcess awaitStarted(final Duration limit) {
        final boolean started =
                Await.until(
                        limit,
                        () -> isThere() && calls.get(Counter.STARTED_NS) != 0 || !isRunning());
        if (!started || calls == null || calls.get(Counter.STARTED_NS) == 0) {
            throw new Failure(
                    "%s did not start within %d s: %s"
                            .formatted(name, limit.toSeconds(), process.lastLogLine()));
        }
        return this;
    }

    private boolean isThere() {
        if (calls == null) {
            calls =
                    DrillClientFile.open(Path.of(properties.get(DrillClientSettings.STATUS_FILE)))
                            .orElse(null);
        }
        return calls != null;
    }

    public LocalProcess process() {
        return process;
    }

    public boolean isRunning() {
        return process.isRunning();
    }

    /** Returns the client's counters and calls, which stay readable after it exits. */
    public DrillClientFile calls() {
        if (!isThere()) {
            throw new Failure(name + " has no status file yet: " + process.lastLogLine());
        }
        return calls;
    }

    /** Waits until {@code count} more calls finish, or throws {@link Failure} on timeout. */
    public void awaitMoreEnds(final int count, final Duration limit) {
        final long wanted = calls().get(Counter.ENDED) + count;
        Await.until(limit, () -> calls.get(Counter.ENDED) >= wanted || !isRunning());
        final long missing = wanted - calls.get(Counter.ENDED);
        if (missing > 0) {
            throw new Failure(
                    "%s: %d of %d calls did not finish within %d s; last log line: %s"
                            .formatted(
                                    name,
                                    missing,
                                    count,
                                    limit.toSeconds(),
                                    process.lastLogLine()));
        }
    }

    /** Stops the client gracefully and returns the number of calls left without an outcome. */
    public long stop() {
        process.signal(Signal.TERM);
        process.signal(Signal.CONT);
        process.awaitExit(deadline.plusSeconds(30));
        return calls().get(Counter.ASKED) - calls().get(Counter.ENDED);
    }

    /** Unmaps the file of calls. The process itself stops with its cluster. */
    @Override
    public void close() {
        if (calls != null) {
            calls.close();
            calls = null;
        }
    }
}
