package io.berth.ops.doctor;

import java.util.ArrayList;
import java.util.List;

/** Runs all checks on a host. */
public final class Doctor {
    private final Host host;
    private final List<Check> checks = new ArrayList<>();

    public Doctor(final Host host) {
        this(host, new RealDisk(), JavaFacts.ofThisJvm());
    }

    Doctor(final Host host, final Disk disk, final JavaFacts java) {
        this.host = host;
        checks.addAll(JavaChecks.all(java));
        checks.addAll(CpuChecks.all());
        checks.addAll(IdleCpuChecks.all());
        checks.addAll(MemoryChecks.all(disk));
        checks.addAll(LimitChecks.all());
        checks.addAll(NetworkChecks.all());
        checks.addAll(ClockChecks.all());
        checks.addAll(DiskChecks.all(disk));
    }

    public DoctorReport examine(final Wanted wanted) {
        return new DoctorReport(
                wanted,
                checks.stream().flatMap(check -> check.look(host, wanted).stream()).toList());
    }
}
