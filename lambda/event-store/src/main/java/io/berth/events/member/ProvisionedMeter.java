package io.berth.events.member;

import io.berth.events.dispatch.EventLog;
import io.berth.events.state.Command;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.requests.ProvisionedMemory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Meters provisioned concurrency, which only the placement leader knows: a sandbox counts towards
 * it or not as settings and traffic change. Runs on the service's thread.
 */
final class ProvisionedMeter {
    static final long INTERVAL_MS = 10_000;

    private final Supplier<CompletableFuture<List<ProvisionedMemory>>> sample;
    private final EventLog log;
    private CompletableFuture<List<ProvisionedMemory>> asked;
    private Map<List<String>, Long> lastMb = Map.of();
    private long lastMs;
    private long dueMs;

    /** The completion of a sample's future must lead to a call of {@link #poll}. */
    ProvisionedMeter(
            final Supplier<CompletableFuture<List<ProvisionedMemory>>> sample, final EventLog log) {
        this.sample = sample;
        this.log = log;
    }

    /** Takes the store's time, and returns when to call it again at the latest. */
    long poll(final long nowMs) {
        if (asked == null && nowMs >= dueMs) {
            dueMs = nowMs + INTERVAL_MS;
            asked = sample.get();
        }
        if (asked != null && asked.isDone()) {
            if (!asked.isCompletedExceptionally()) {
                meter(asked.join(), nowMs);
            }
            asked = null;
        }
        return asked == null ? dueMs : Long.MAX_VALUE;
    }

    /**
     * Counts the lower of two successive samples, so that nobody pays for what they did not have.
     */
    private void meter(final List<ProvisionedMemory> functions, final long nowMs) {
        final Map<List<String>, Long> nowMb = new HashMap<>();
        functions.forEach(
                one ->
                        nowMb.merge(
                                List.of(one.tenant(), one.function()), one.memoryMb(), Long::sum));
        // The samples say little about a long time without a placement leader.
        final long elapsedMs = Math.min(nowMs - lastMs, 3 * INTERVAL_MS);
        final List<UsageReport.Total> amounts = new ArrayList<>();
        nowMb.forEach(
                (key, memoryMb) -> {
                    final long mbMs = Math.min(memoryMb, lastMb.getOrDefault(key, 0L)) * elapsedMs;
                    if (mbMs > 0) {
                        amounts.add(
                                new UsageReport.Total(
                                        key.get(0), key.get(1), new Usage(0, 0, 0, 0, mbMs)));
                    }
                });
        for (int from = 0; from < amounts.size(); from += UsageReport.MAX_TOTALS) {
            log.append(
                    new Command.AddUsage(
                            List.copyOf(
                                    amounts.subList(
                                            from,
                                            Math.min(
                                                    amounts.size(),
                                                    from + UsageReport.MAX_TOTALS)))),
                    outcome -> {});
        }
        lastMb = nowMb;
        lastMs = nowMs;
    }
}
