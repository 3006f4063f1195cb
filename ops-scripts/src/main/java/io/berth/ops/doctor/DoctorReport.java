package io.berth.ops.doctor;

import io.berth.ops.output.Choices;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** All findings on a host. {@code wanted} is null if the host was checked for a worker. */
public record DoctorReport(Wanted wanted, List<Finding> findings) {
    public DoctorReport {
        findings = List.copyOf(findings);
    }

    public DoctorReport with(final List<Finding> more) {
        return new DoctorReport(wanted, Stream.concat(findings.stream(), more.stream()).toList());
    }

    /** Returns whether no check failed. */
    public boolean holds() {
        return count(Level.FAIL) == 0;
    }

    public long count(final Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }

    public void print(final PrintStream out) {
        findings.forEach(finding -> out.println(finding.toLine()));
        out.println(summary());
    }

    public String summary() {
        return String.format(
                Locale.ROOT,
                "%s: %d ok, %d warnings, %d failed",
                wanted == null ? "worker" : "profile " + Choices.nameOf(wanted.profile()),
                count(Level.OK),
                count(Level.WARNING),
                count(Level.FAIL));
    }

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
