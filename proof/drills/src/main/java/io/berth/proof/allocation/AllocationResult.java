package io.berth.proof.allocation;

import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The allocation of each process, and the outcomes of the calls.
 *
 * @param sent calls sent in the measured period.
 * @param completed calls that ran, over the whole benchmark.
 * @param ended calls that did not run or have no known outcome, over the whole benchmark.
 */
public record AllocationResult(
        List<ProcessAllocation> processes, long sent, long completed, long ended) {
    public AllocationResult {
        processes = List.copyOf(processes);
    }

    /** Prints a row for each process. */
    public void print(final PrintStream out) {
        TextTable.of(processes)
                .column("process", ProcessAllocation::name)
                .column("role", ProcessAllocation::role)
                .column("idle B/s", one -> ReportText.decimal(0, one.idleBytesPerS()))
                .column("B/s", one -> ReportText.decimal(0, one.bytesPerS()))
                .column("calls/s", one -> ReportText.decimal(0, one.callsPerS()))
                .column("B/call", one -> ReportText.tenths(one.bytesPerCall()))
                .column("above idle", one -> ReportText.tenths(one.bytesPerCallAboveIdle()))
                .column("collections", one -> one.collections() < 0 ? "-" : one.collections())
                .print(out);
    }

    /** Returns the number of garbage collections on all nodes in the measured period. */
    public long collectionsOfNodes() {
        return processes.stream()
                .filter(process -> process.name().startsWith("node-"))
                .mapToLong(ProcessAllocation::collections)
                .sum();
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("sent", sent);
        map.put("completed", completed);
        map.put("endedOtherwise", ended);
        map.put("collectionsOfNodes", collectionsOfNodes());
        map.put("processes", processes.stream().map(ProcessAllocation::toMap).toList());
        return map;
    }
}
