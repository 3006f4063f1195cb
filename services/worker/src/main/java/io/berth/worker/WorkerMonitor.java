package io.berth.worker;

import io.berth.metrics.CounterMetrics;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import io.berth.transport.NetworkMetrics;
import io.berth.worker.load.HostLoad;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.load.SpareCounts;
import io.berth.worker.protocol.RegistrationState;
import io.berth.worker.usage.Metering;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Derives a worker's metrics and health from its published counters. Thread safe. */
final class WorkerMonitor implements Monitored {
    private static final long READY_STILL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LIVE_STILL_NS = TimeUnit.SECONDS.toNanos(60);
    private static final String STILL = "its main thread is stalled";
    private static final String COUNTERS =
            """
            berth-worker-begun berth_worker_runs_begun_total Runs started
            berth-worker-booked-runs berth_worker_booked_runs_total Runs finished under bookings
            berth-worker-running berth_worker_running Runs in progress
            berth-worker-bookings-held berth_worker_bookings Concurrency slots held by bookings
            berth-worker-sandboxes berth_worker_sandboxes Sandboxes
            berth-worker-stuck berth_worker_stuck_sandboxes Sandboxes whose run ignores its timeout
            berth-worker-sandboxes-started berth_worker_starts_total Sandboxes that started
            berth-worker-starts-failed berth_worker_starts_failed_total Sandboxes that failed to start
            berth-worker-refused berth_worker_refused_total Payloads rejected
            berth-worker-revoked berth_worker_revoked_total Placements revoked before their run started
            berth-worker-bad-mac berth_worker_bad_mac_total Payloads without a valid signature of the cluster
            berth-worker-lease-over berth_worker_lease_over_total Payloads that arrived after the lease expired
            berth-worker-malformed berth_worker_malformed_total Malformed messages
            berth-worker-double-granted berth_worker_double_granted_total Slots granted twice
            berth-worker-registrations berth_worker_registrations_total Registrations with the cluster
            berth-worker-callers berth_worker_callers Clients connected to this worker
            berth-worker-callers-evicted berth_worker_callers_evicted_total Client connections closed at the connection limit
            berth-worker-results-kept-bytes berth_worker_results_kept_bytes Results not yet acknowledged
            berth-worker-errors berth_worker_errors_total Transport errors
            berth-collections berth_worker_garbage_collections_total Garbage collections
            """;

    private final String name;
    private volatile LoadMeter meter;
    private volatile Consumer<Samples> functions = samples -> {};
    private volatile WorkerCounters counters;

    WorkerMonitor(final String name) {
        this.name = name;
    }

    void watch(final WorkerCounters started, final LoadMeter startedMeter) {
        meter = startedMeter;
        counters = started;
    }

    void watch(final Metering metering) {
        functions = metering::collect;
    }

    @Override
    public String whyNotLive() {
        return counters != null && counters.ageNs() > LIVE_STILL_NS ? STILL : null;
    }

    @Override
    public String whyNotReady() {
        if (counters == null) {
            return "it is starting";
        }
        final Map<String, Long> values = counters.values();
        if (values.get("berth-worker-draining") != 0) {
            return "it is draining";
        }
        final String fault = meter.fault();
        if (fault != null) {
            return fault;
        }
        if (values.get("berth-worker-state") != RegistrationState.REGISTERED.code()) {
            return "it is not registered with the cluster; see the worker's log";
        }
        return counters.ageNs() > READY_STILL_NS ? STILL : null;
    }

    @Override
    public void collect(final Samples samples) {
        NetworkMetrics.addTo(samples::add);
        samples.add(
                "berth_worker_ready",
                "1 if the worker is registered and its host has no fault",
                whyNotReady() == null ? 1 : 0,
                "worker",
                name);
        if (counters != null) {
            final Map<String, Long> values = counters.values();
            CounterMetrics.add(samples, COUNTERS, values);
            for (final String end : List.of("completed", "failed", "timed-out", "cancelled")) {
                samples.add(
                        "berth_worker_runs_total",
                        "Runs finished",
                        values.get("berth-worker-" + end),
                        "end",
                        end.replace('-', '_'));
            }
            functions.accept(samples);
            collectLoad(samples);
            collectSpares(samples, meter.spareCounts());
        }
    }

    private static void collectSpares(final Samples samples, final SpareCounts spares) {
        samples.add(
                "berth_worker_spares", "Spare sandboxes that wait for a function", spares.ready());
        samples.add(
                "berth_worker_spares_failed_total", "Spare sandboxes that failed", spares.failed());
        final String starts = "berth_worker_process_starts_total";
        final String help = "Function processes launched, with and without a spare sandbox";
        samples.add(starts, help, spares.startsWithSpare(), "spare", "yes");
        samples.add(starts, help, spares.startsWithoutSpare(), "spare", "no");
    }

    private void collectLoad(final Samples samples) {
        samples.add(
                "berth_worker_host_fault",
                "1 if a fault of the host prevents the start of processes",
                meter.fault() == null ? 0 : 1);
        final HostLoad load = meter.latest();
        if (load == null) {
            return;
        }
        samples.add("berth_worker_cpu_cores", "Cores that the worker may use", load.cores() / 1e3);
        samples.add(
                "berth_worker_cpu_available_cores",
                "CPU cores not used by other programs",
                load.available() / 1e3);
        samples.add(
                "berth_worker_cpu_idle_cores",
                "Available cores that the worker does not use",
                load.idle() / 1e3);
        if (load.speed() > 0) {
            samples.add("berth_worker_cpu_speed", "Relative speed of one core", load.speed());
        }
    }
}
