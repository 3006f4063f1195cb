package io.berth.ops.admin;

import io.berth.client.WorkerCpu;
import io.berth.client.WorkerInfo;
import io.berth.code.RuntimeLabels;
import io.berth.ops.output.LoadText;
import io.berth.ops.output.TextTable;
import io.berth.placement.view.CpuFigures;
import io.berth.schemas.protocol.WorkerState;
import io.berth.text.PlainText;
import io.berth.wire.CpuLoad;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Lists workers with their load, as objects for JSON and as tables for people. */
public final class WorkerList {
    private static final int WIDTH = 100;

    private WorkerList() {}

    /** Describes all workers together, because a worker is slow only in comparison with others. */
    public static List<Map<String, Object>> of(final List<WorkerInfo> workers) {
        final int meanSpeed =
                (int)
                        workers.stream()
                                .filter(
                                        worker ->
                                                worker.state() == WorkerState.ACTIVE
                                                        && worker.cpu() != null)
                                .mapToInt(worker -> worker.cpu().speed())
                                .filter(speed -> speed > 0)
                                .average()
                                .orElse(0);
        return workers.stream().map(worker -> of(worker, meanSpeed)).toList();
    }

    private static Map<String, Object> of(final WorkerInfo worker, final int meanSpeed) {
        final Map<String, Object> map = Reports.of(worker);
        final WorkerCpu cpu = CpuFigures.isCurrent(worker.state()) ? worker.cpu() : null;
        map.put("faulty", cpu != null && cpu.faulty());
        map.put("slow", cpu != null && CpuLoad.isSlow(cpu.speed(), meanSpeed));
        map.put("cpu", cpu == null ? null : of(cpu, meanSpeed));
        return map;
    }

    private static Map<String, Object> of(final WorkerCpu cpu, final int meanSpeed) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("cores", (double) cpu.cores() / CpuLoad.ONE);
        map.put("availableCores", (double) cpu.available() / CpuLoad.ONE);
        map.put("idleCores", (double) cpu.idle() / CpuLoad.ONE);
        map.put("demandCores", (double) cpu.demand() / CpuLoad.ONE);
        map.put("load", cpu.load());
        map.put(
                "relativeSpeed",
                cpu.speed() == 0 || meanSpeed == 0 ? null : (double) cpu.speed() / meanSpeed);
        return map;
    }

    /** Prints what {@link #of(List)} returned. The load has its own table, so both stay narrow. */
    public static void print(final List<Map<String, Object>> workers, final PrintStream out) {
        if (workers.isEmpty()) {
            out.println("no workers");
            return;
        }
        TextTable.of(workers)
                .column("WORKER", worker -> worker.get("name"))
                .column("STATE", worker -> worker.get("state"))
                .column("ZONE", worker -> worker.get("zone"))
                .column("ENDPOINT", worker -> worker.get("endpoint"))
                .column("MEMORY MB", worker -> worker.get("memoryMb"))
                .column("USED MB", worker -> worker.get("usedMb"))
                .column("SANDBOXES", worker -> worker.get("sandboxes"))
                .column("BUSY", worker -> worker.get("sandboxesBusy"))
                .column(
                        "LABELS",
                        one ->
                                labels(one, false).isEmpty()
                                        ? "-"
                                        : String.join(",", labels(one, false)))
                .column("MARKS", WorkerList::marks)
                .column("HEARD MS AGO", one -> Math.round((double) one.get("lastHeardAgeMs")))
                .print(out);
        printRuntimes(workers, out);
        if (workers.stream().anyMatch(worker -> worker.get("cpu") != null)) {
            out.println();
            printLoad(workers, out);
        }
        for (final Map<String, Object> worker : workers) {
            if ((boolean) worker.get("faulty")) {
                out.printf(
                        "FAULTY: worker %s cannot start processes; see its log for the problem on its host%n",
                        worker.get("name"));
            }
        }
    }

    /** Returns the labels that a worker derives from its runtimes, or those that it was given. */
    private static List<String> labels(
            final Map<String, Object> worker, final boolean areAutomatic) {
        return Arrays.stream(((String) worker.get("labels")).split(","))
                .filter(
                        label ->
                                !label.isEmpty()
                                        && RuntimeLabels.isAutomatic(label) == areAutomatic)
                .toList();
    }

    /**
     * A worker has a dozen such labels, and most workers have the same, so each list is printed
     * once.
     */
    private static void printRuntimes(
            final List<Map<String, Object>> workers, final PrintStream out) {
        final Map<List<String>, List<String>> namesByLabels =
                workers.stream()
                        .collect(
                                Collectors.groupingBy(
                                        worker -> labels(worker, true),
                                        LinkedHashMap::new,
                                        Collectors.mapping(
                                                worker -> (String) worker.get("name"),
                                                Collectors.toList())));
        namesByLabels.remove(List.of());
        namesByLabels.forEach(
                (labels, names) -> {
                    out.println();
                    printWrapped(
                            "runtime labels of",
                            names.size() == workers.size() && names.size() > 1
                                    ? List.of("all workers")
                                    : names,
                            out);
                    printWrapped(" ", labels, out);
                });
    }

    private static void printWrapped(
            final String start, final List<String> items, final PrintStream out) {
        final StringBuilder line = new StringBuilder(start);
        for (int i = 0; i < items.size(); i++) {
            if (i > 0 && line.length() + items.get(i).length() + 2 > WIDTH) {
                out.println(line);
                line.setLength(0);
                line.append(' ');
            }
            line.append(' ').append(items.get(i)).append(i + 1 < items.size() ? "," : "");
        }
        out.println(line);
    }

    private static void printLoad(final List<Map<String, Object>> workers, final PrintStream out) {
        TextTable.of(workers)
                .column("WORKER", worker -> worker.get("name"))
                .column("CORES", worker -> number(worker, "cores"))
                .column("AVAILABLE", worker -> number(worker, "availableCores"))
                .column("IDLE", worker -> number(worker, "idleCores"))
                .column("DEMAND", worker -> number(worker, "demandCores"))
                .column(
                        "LOAD",
                        worker ->
                                figure(worker, "load") == null
                                        ? "-"
                                        : LoadText.load(figure(worker, "load")))
                .column("SPEED", worker -> number(worker, "relativeSpeed"))
                .column("CONDITION", WorkerList::condition)
                .print(out);
    }

    /** Returns null if the figure is not known. */
    private static Double figure(final Map<String, Object> worker, final String key) {
        return worker.get("cpu") instanceof Map<?, ?> cpu ? (Double) cpu.get(key) : null;
    }

    private static String number(final Map<String, Object> worker, final String key) {
        final Double value = figure(worker, key);
        return value == null ? "-" : PlainText.number(value);
    }

    private static String condition(final Map<String, Object> worker) {
        if (worker.get("cpu") == null) {
            return "not reported";
        }
        final List<String> conditions = new ArrayList<>();
        if ((boolean) worker.get("faulty")) {
            conditions.add("FAULTY");
        }
        if ((boolean) worker.get("slow")) {
            conditions.add("slow");
        }
        if (figure(worker, "load") > 1) {
            conditions.add("saturated");
        }
        return conditions.isEmpty() ? "ok" : String.join(", ", conditions);
    }

    private static String marks(final Map<String, Object> worker) {
        final List<String> marks = new ArrayList<>();
        if ((boolean) worker.get("drained")) {
            final Object left = worker.get("drainRemainingMs");
            marks.add(
                    left == null
                            ? "drained"
                            : "drained, " + Math.round((double) left) + " ms left");
        }
        if ((boolean) worker.get("faulty")) {
            marks.add("FAULTY");
        } else if ((boolean) worker.get("suspect")) {
            marks.add("suspect");
        }
        return marks.isEmpty() ? "-" : String.join(", ", marks);
    }
}
