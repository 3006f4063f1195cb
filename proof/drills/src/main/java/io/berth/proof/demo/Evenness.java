package io.berth.proof.demo;

import io.berth.client.WorkerCpu;
import io.berth.wire.CpuLoad;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** How evenly workers were loaded, from samples of the balancer's list of workers. */
public final class Evenness {
    /** Above this load, the calls on a worker compete for its cores. */
    private static final double OVERLOAD = 1.1;

    private final Map<String, DoubleSummaryStatistics> loads = new TreeMap<>();
    private int samples;
    private int uneven;

    /** Adds one sample of the workers' CPU reports, keyed by worker name. */
    void add(final Map<String, WorkerCpu> workers) {
        if (workers.isEmpty()) {
            return;
        }
        workers.forEach(
                (name, cpu) ->
                        loads.computeIfAbsent(name, any -> new DoubleSummaryStatistics())
                                .accept(cpu.load()));
        samples++;
        if (workers.values().stream().anyMatch(cpu -> cpu.load() > OVERLOAD)
                && workers.values().stream()
                        .anyMatch(cpu -> cpu.demand() + CpuLoad.ONE <= cpu.available())) {
            uneven++;
        }
    }

    /** The mean and the highest load of each worker. */
    String loadsText() {
        if (loads.isEmpty()) {
            return "no worker has reported its load";
        }
        return loads.values().stream()
                        .map(
                                load ->
                                        percent(load.getAverage())
                                                + " / "
                                                + percent(load.getMax())
                                                + " %")
                        .collect(Collectors.joining(", "))
                + "  (mean / peak simulated CPU load per worker)";
    }

    String unevenText() {
        return uneven
                + " of "
                + samples
                + " samples had a worker above "
                + percent(OVERLOAD)
                + " % while another had a free core";
    }

    Map<String, Object> toMap() {
        final Map<String, Object> workers = new LinkedHashMap<>();
        loads.forEach(
                (name, load) ->
                        workers.put(
                                name,
                                new TreeMap<>(
                                        Map.of(
                                                "mean",
                                                rounded(load.getAverage()),
                                                "max",
                                                rounded(load.getMax())))));
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("samples", samples);
        map.put("unevenSamples", uneven);
        map.put("byWorker", workers);
        return map;
    }

    private static long percent(final double load) {
        return Math.round(100 * load);
    }

    private static double rounded(final double load) {
        return Math.round(load * 1e3) / 1e3;
    }
}
