package io.berth.ops.doctor;

import io.berth.ops.output.Choices;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * All findings on a host.
 *
 * @param wanted of a node; null: the host was looked at for a configured worker.
 */
public record DoctorReport(Wanted wanted, List<Finding> findings) {
    public DoctorReport {
        findings = List.copyOf(findings);
    }

    /** The same with further findings. */
    public DoctorReport with(final List<Finding> more) {
        return new DoctorReport(wanted, Stream.concat(findings.stream(), more.stream()).toList());
    }

    /** Whether nothing failed. */
    public boolean holds() {
        return count(Level.FAIL) == 0;
    }

    /** How many findings are of a level. */
    public long count(final Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }

    /** A line for each finding, and one that sums them up. */
    public void print(final PrintStream out) {
        findings.forEach(finding -> out.println(finding.toLine()));
        out.println(summary());
    }

    /** How many of each, for which profile. */
    public String summary() {
        return String.format(
                Locale.ROOT,
                "%s: %d ok, %d warnings, %d failed",
                wanted == null ? "worker" : "profile " + Choices.nameOf(wanted.profile()),
                count(Level.OK),
                count(Level.WARNING),
                count(Level.FAIL));
    }

    /** For JSON. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        if (wanted != null) {
            map.put("profile", Choices.nameOf(wanted.profile()));
        }
        map.put("configured", wanted == null || wanted.configured());
        map.put("ok", count(Level.OK));
        map.put("warnings", count(Level.WARNING));
        map.put("failed", count(Level.FAIL));
        map.put("findings", findings.stream().map(Finding::toMap).toList());
        return map;
    }
}
