package io.berth.front.invoke;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.TenantPool;
import io.berth.concurrent.TenantShares;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.json.Json;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Caches the memory size of the largest worker, read from the leader on demand. Thread-safe. */
public final class WorkerSizes {
    private static final int UNKNOWN = Integer.MAX_VALUE;
    private static final int TIMEOUT_MS = 3_000;

    /** The cache lifetime of a size that rejects a function; shorter than for a size that fits. */
    private static final long TOO_SMALL_VALID_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LARGE_ENOUGH_VALID_NS = TimeUnit.SECONDS.toNanos(10);

    private final Overviews overviews;
    private final LongSupplier clock;
    private final Executor thread =
            new TenantPool("berth-front-sizes", 1).of(TenantShares.NO_TENANT);
    private CompletableFuture<Integer> largestMb;
    private long askedNs;

    /** Reads the leader's overview of a tenant, which lists the workers. Blocks. */
    interface Overviews {
        byte[] read(String tenant) throws IOException;
    }

    public WorkerSizes(final AnyNode nodes) {
        this(
                tenant ->
                        nodes.ask(
                                ControlChannel.request("/tenant", "tenant", tenant),
                                null,
                                TIMEOUT_MS),
                System::nanoTime);
    }

    WorkerSizes(final Overviews overviews, final LongSupplier clock) {
        this.overviews = overviews;
        this.clock = clock;
    }

    /**
     * Returns the largest worker's memory: 0 if there is no worker, or {@link Integer#MAX_VALUE} if
     * the size can't be determined. The future never fails.
     */
    synchronized CompletableFuture<Integer> largestMb(final String tenant, final long neededMb) {
        if (largestMb == null
                || largestMb.isDone()
                        && clock.getAsLong() - askedNs
                                >= (largestMb.join() < neededMb
                                        ? TOO_SMALL_VALID_NS
                                        : LARGE_ENOUGH_VALID_NS)) {
            askedNs = clock.getAsLong();
            largestMb = CompletableFuture.supplyAsync(() -> read(tenant), thread);
        }
        return largestMb;
    }

    private int read(final String tenant) {
        try {
            final JsonNode overview = Json.MAPPER.readTree(overviews.read(tenant)).path("tenant");
            final JsonNode workers = overview.path("workers");
            // The overview of a large cluster omits some workers.
            return workers.size() != overview.path("workerCount").asInt(-1)
                    ? UNKNOWN
                    : workers.valueStream()
                            .filter(worker -> !worker.path("state").asText().equals("DEAD"))
                            .mapToInt(worker -> worker.path("memoryMb").asInt(UNKNOWN))
                            .max()
                            .orElse(0);
        } catch (final IOException | RuntimeException ex) {
            return UNKNOWN;
        }
    }

    /** Returns sizes that never ask a cluster, so every function fits. */
    public static WorkerSizes unknown() {
        return new WorkerSizes(tenant -> new byte[0], System::nanoTime);
    }
}
