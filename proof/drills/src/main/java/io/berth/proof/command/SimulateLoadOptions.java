package io.berth.proof.command;

import static java.util.Objects.requireNonNullElse;

import io.berth.proof.simulate.CallerSettings;
import io.berth.proof.simulate.CpuSettings;
import io.berth.proof.simulate.DaySettings;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code berth simulate} for CPUs and callers. */
final class SimulateLoadOptions {
    private static final int CORES = 16;
    private static final int HOT_CORES = 4;
    private static final Duration HOT_WARM_UP = Duration.ofSeconds(20);

    @Option(
            names = "--cores",
            paramLabel = "N",
            split = ",",
            description = "Cores per worker; a list is assigned round-robin (default: 16).")
    private List<Integer> cores;

    @Option(
            names = "--crowded-workers",
            paramLabel = "N",
            description = "Workers on which other programs take CPU (default: 0).")
    private int crowdedWorkers;

    @Option(
            names = "--crowded-by",
            paramLabel = "PERCENT",
            defaultValue = "75",
            description =
                    "Share of a crowded worker's cores that other programs take, 1 to 95 (default:"
                            + " ${DEFAULT-VALUE}).")
    private int crowdedBy;

    @Option(
            names = "--slow-workers",
            paramLabel = "N",
            description = "Workers with slower cores (default: 0).")
    private int slowWorkers;

    @Option(
            names = "--slow-speed",
            paramLabel = "PERCENT",
            defaultValue = "50",
            description = "Speed of a slow worker's cores, 5 to 99 (default: ${DEFAULT-VALUE}).")
    private int slowSpeed;

    @Option(
            names = "--start-cpu",
            paramLabel = "DURATION",
            description = "CPU time within --start-up (default: half of it).")
    private Duration startCpu;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            description = "Initial time excluded from slowdown and CPU use (default: 0s).")
    private Duration warmUp;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description =
                    "Make the calls from N clients that use bookings, with message delays, up to 64 (default: 0,"
                            + " every call goes through the balancer without delay).")
    private int clients;

    @Option(
            names = "--callers",
            paramLabel = "N",
            description =
                    "Closed loop: N callers each call again after a response (default: 0, calls arrive as in"
                            + " the trace).")
    private int callers;

    @Option(
            names = "--no-wait",
            description = "Calls do not set mayWait, as with a front end's default settings.")
    private boolean noWait;

    @Option(
            names = "--standing-bookings",
            description = "The clients keep standing bookings, as front ends do; needs --clients.")
    private boolean standingBookings;

    /** Copies these options into a draft whose start-up time is already set. */
    void fill(final DaySettings.Draft draft, final boolean isHot) {
        draft.startCpuNs = startCpu == null ? draft.startUpNs / 2 : startCpu.toNanos();
        draft.warmUpNs = requireNonNullElse(warmUp, isHot ? HOT_WARM_UP : Duration.ZERO).toNanos();
        draft.cpus =
                new CpuSettings(
                        requireNonNullElse(cores, List.of(isHot ? HOT_CORES : CORES)),
                        crowdedWorkers,
                        crowdedBy,
                        slowWorkers,
                        slowSpeed);
        draft.callers = new CallerSettings(clients, callers, !noWait, standingBookings);
    }
}
