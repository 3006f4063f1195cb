package io.berth.simulation.model;

import io.berth.placement.message.LoadReport;
import java.util.ArrayList;
import java.util.List;

/** An immutable copy of the load report in a worker's pulse. CPU amounts are in millicores. */
public record ReportedLoad(
        long cores,
        long available,
        long idle,
        long bookedDemand,
        long startDemand,
        int speed,
        boolean isFaulty,
        List<Measurement> functions) {
    /** The measured CPU time and run time of one call of a function. */
    public record Measurement(long functionId, int version, long cpuNs, long runNs) {}

    /** Returns null for a pulse without load. */
    static ReportedLoad of(final LoadReport report) {
        if (report.cores == 0) {
            return null;
        }
        final List<Measurement> functions = new ArrayList<>();
        for (int i = 0; i < report.functions; i++) {
            functions.add(
                    new Measurement(
                            report.functionIds[i],
                            report.functionVersions[i],
                            report.cpuNs[i],
                            report.runNs[i]));
        }
        return new ReportedLoad(
                report.cores,
                report.availableCpu,
                report.idleCpu,
                report.bookedDemand,
                report.startDemand,
                report.speed,
                report.isFaulty,
                functions);
    }

    /** Copies these values into an empty report. */
    public void writeTo(final LoadReport report) {
        report.cores = cores;
        report.availableCpu = available;
        report.idleCpu = idle;
        report.bookedDemand = bookedDemand;
        report.startDemand = startDemand;
        report.speed = speed;
        report.isFaulty = isFaulty;
        functions.forEach(one -> report.add(one.functionId, one.version, one.cpuNs, one.runNs));
    }
}
