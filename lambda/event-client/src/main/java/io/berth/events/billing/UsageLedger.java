package io.berth.events.billing;

import io.berth.control.activity.CallStats;
import io.berth.control.activity.Increment;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Holds the running totals of the current hour, and all that the store has yet to acknowledge.
 * Thread-safe.
 */
public final class UsageLedger {
    private final String worker;

    /** Oldest first. Only the last can be running. */
    private final Deque<Meter> meters = new ArrayDeque<>();

    private static final class Meter {
        final Map<List<String>, Usage> totals = new HashMap<>();
        final Map<List<String>, UsageReport.Total> unacknowledged = new LinkedHashMap<>();

        /** The next report, without its totals. */
        UsageReport head;

        boolean isDue = true;

        Meter(final UsageReport head) {
            this.head = head;
        }

        /**
         * Returns reports of all that is unacknowledged. Only the last of them tells the meter's
         * end.
         */
        List<UsageReport> reports() {
            final List<UsageReport.Total> all = List.copyOf(unacknowledged.values());
            final List<UsageReport> reports = new ArrayList<>();
            int from = 0;
            for (; all.size() - from > UsageReport.MAX_TOTALS; from += UsageReport.MAX_TOTALS) {
                reports.add(
                        head.with(
                                UsageReport.End.RUNNING,
                                all.subList(from, from + UsageReport.MAX_TOTALS)));
            }
            reports.add(head.with(head.end(), all.subList(from, all.size())));
            return reports;
        }
    }

    /** Takes over the reports that the worker's previous process has left. */
    public UsageLedger(final String worker, final List<UsageReport> left) {
        this.worker = worker;
        for (final UsageReport report : left) {
            if (meters.isEmpty() || !meters.getLast().head.meter().equals(report.meter())) {
                meters.add(new Meter(report));
            }
            final Meter meter = meters.getLast();
            meter.head =
                    report.with(
                            report.end() == UsageReport.End.RUNNING
                                    ? UsageReport.End.KILLED
                                    : report.end(),
                            List.of());
            report.totals().forEach(total -> meter.unacknowledged.put(keyOf(total), total));
        }
    }

    private static List<String> keyOf(final UsageReport.Total total) {
        return List.of(total.tenant(), total.function());
    }

    /** Adds a batch. An empty one makes a heartbeat due. */
    public synchronized void add(final List<Increment> batch, final long nowMs) {
        final long hourMs = UsageRow.hourOf(nowMs);
        if (!isRunning() || meters.getLast().head.hourMs() != hourMs) {
            complete();
            meters.removeIf(meter -> meter.head.hourMs() < hourMs - UsageReport.MAX_AGE_MS);
            meters.add(
                    new Meter(
                            new UsageReport(
                                    UUID.randomUUID(),
                                    worker,
                                    hourMs,
                                    nowMs,
                                    UsageReport.End.RUNNING,
                                    List.of())));
        }
        final Meter meter = meters.getLast();
        meter.head =
                new UsageReport(
                        meter.head.meter(),
                        worker,
                        hourMs,
                        nowMs,
                        UsageReport.End.RUNNING,
                        List.of());
        meter.isDue = true;
        for (final Increment increment : batch) {
            final List<String> key = List.of(increment.of().tenant(), increment.of().function());
            final Usage total = meter.totals.merge(key, usageOf(increment), Usage::plus);
            meter.unacknowledged.put(key, new UsageReport.Total(key.get(0), key.get(1), total));
        }
    }

    private static Usage usageOf(final Increment increment) {
        final CallStats stats = increment.stats();
        return new Usage(
                stats.invocations(),
                Math.round(stats.durationNs() / 1e3),
                Math.round(stats.durationNs() / 1e6 * increment.memoryMb()),
                Math.round(stats.cpuNs() / 1e3),
                0);
    }

    private boolean isRunning() {
        return !meters.isEmpty() && meters.getLast().head.end() == UsageReport.End.RUNNING;
    }

    /** Ends the running meter, if there is one. */
    public synchronized void complete() {
        if (isRunning()) {
            final Meter meter = meters.getLast();
            meter.head = meter.head.with(UsageReport.End.COMPLETE, List.of());
            meter.totals.clear();
            meter.isDue = true;
        }
    }

    /** Returns the report to send next, or null. */
    public synchronized UsageReport next() {
        return meters.stream()
                .filter(meter -> meter.isDue)
                .findFirst()
                .map(meter -> meter.reports().get(0))
                .orElse(null);
    }

    public synchronized void acknowledge(final UsageReport report) {
        for (final Meter meter : meters) {
            if (meter.head.meter().equals(report.meter())) {
                report.totals().forEach(total -> meter.unacknowledged.remove(keyOf(total), total));
                meter.isDue = !meter.unacknowledged.isEmpty() || meter.head.end() != report.end();
            }
        }
        meters.removeIf(meter -> !meter.isDue && meter.head.end() != UsageReport.End.RUNNING);
    }

    /** Returns what a successor would have to send. */
    public synchronized List<UsageReport> outstanding() {
        return meters.stream().flatMap(meter -> meter.reports().stream()).toList();
    }
}
