package io.berth.proof.command;

import io.berth.bench.latency.ThreadTimes.Cost;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Prints the CPU time and context switches that an operation costs in each process. */
final class CostTable {
    private final List<Row> rows = new ArrayList<>();

    private record Row(String what, String process, Cost cost) {}

    /** Adds the processes that use at least a hundredth of the CPU time. */
    void add(final String what, final Map<String, Cost> costs) {
        final double leastUs = costs.values().stream().mapToDouble(Cost::cpuUs).sum() / 100;
        costs.forEach(
                (process, cost) -> {
                    if (cost.cpuUs() >= leastUs) {
                        rows.add(new Row(what, process, cost));
                    }
                });
    }

    void print(final PrintStream out) {
        TextTable.of(rows)
                .column("cost of one operation", Row::what)
                .column("process", Row::process)
                .column("CPU us", row -> ReportText.tenths(row.cost.cpuUs()))
                .column("context switches", row -> ReportText.decimal(2, row.cost.switches()))
                .print(out);
    }
}
