package io.berth.ops.doctor;

import java.util.List;
import java.util.Set;

/** Checks the clock source, clock synchronisation and timer slack. */
final class ClockChecks {
    private static final String SOURCE =
            "/sys/devices/system/clocksource/clocksource0/current_clocksource";
    private static final Set<String> FAST =
            Set.of("tsc", "arch_sys_counter", "kvm-clock", "hyperv_clocksource_tsc_page");
    private static final Set<String> VIRTUAL = Set.of("kvm-clock", "hyperv_clocksource_tsc_page");
    private static final List<String> KEEPERS =
            List.of("chronyd", "ntpd", "openntpd", "systemd-timesyn", "ptp4l", "phc2sys");
    private static final long LONGEST_SLACK_NS = 50_000;

    private ClockChecks() {}

    static List<Check> all() {
        return List.of(
                Check.of("clock source", ClockChecks::source),
                Check.of("clock sync", ClockChecks::sync),
                Check.of("timer slack", ClockChecks::slack));
    }

    /** Every duty cycle reads the clock, and sources not in {@link #FAST} need a system call. */
    private static Finding source(final Host host, final Wanted wanted) {
        final String source = host.text(SOURCE).orElse("not reported");
        if (source.equals("not reported")) {
            return Finding.ok(source);
        }
        final String how =
                "echo tsc > "
                        + SOURCE
                        + ", or clocksource=tsc tsc=reliable on the kernel command line";
        if (!FAST.contains(source)) {
            final String wish = "tsc: other clock sources need a system call for each reading";
            return wanted.lowLatency()
                    ? Finding.fail(source, wish, how)
                    : Finding.warning(source, wish, how);
        }
        return Finding.okOrWarning(
                !VIRTUAL.contains(source) || !wanted.lowLatency(),
                source,
                "tsc, where the host offers a constant one",
                how);
    }

    /**
     * Correctness needs no synchronised clocks. But if a new leader's clock is behind the previous
     * leader's, cluster time stops until that clock has caught up (rule 33).
     */
    private static Finding sync(final Host host, final Wanted wanted) {
        final List<String> keepers = host.processes(KEEPERS);
        final boolean synchronised = host.exists("/run/systemd/timesync/synchronized");
        return Finding.okOrWarning(
                !keepers.isEmpty() || synchronised,
                keepers.isEmpty()
                        ? synchronised
                                ? "systemd-timesyncd, synchronised"
                                : "no time synchronisation service found"
                        : host.text("/proc/" + keepers.get(0) + "/comm").orElse("")
                                + " runs"
                                + (synchronised ? ", synchronised" : ""),
                "clocks of all hosts within a few milliseconds:"
                        + " a new leader whose clock is behind delays all deadlines by that much",
                "apt install chrony, or systemctl enable --now systemd-timesyncd");
    }

    /** Checks how long the kernel may delay waking a parked thread to save interrupts. */
    private static Finding slack(final Host host, final Wanted wanted) {
        final long slackNs = host.number("/proc/self/timerslack_ns").orElse(-1);
        if (slackNs < 0) {
            return Finding.ok("not reported");
        }
        return Finding.okOrWarning(
                slackNs <= LONGEST_SLACK_NS,
                slackNs / 1_000.0 + " us",
                "at most 50 us: the slack is added to every pause of an idle thread",
                "TimerSlackNSec=50us in the systemd unit");
    }
}
