package io.berth.simulation;

import io.berth.simulation.model.LoadEvent;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sums of the {@link SimulationResult}s of many seeds. Failed seeds count only in {@link
 * #failed}.
 *
 * @param clean number of seeds that passed.
 */
public record SweepTotals(
        long clean,
        long failed,
        long entries,
        long calls,
        long ran,
        long notRun,
        long unknown,
        long begun,
        long loads,
        long loadsAmidWork,
        long loadsAmidReports,
        long terms,
        long simulatedNs,
        Map<FaultKind, Long> faults,
        BookingCounts bookings,
        Map<String, Long> commands,
        Map<LoadEvent, Long> load) {
    static final SweepTotals NONE =
            new SweepTotals(
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    new EnumMap<>(FaultKind.class),
                    BookingCounts.NONE,
                    Map.of(),
                    Map.of());

    public long seeds() {
        return clean + failed;
    }

    SweepTotals plus(final SimulationResult one) {
        final Map<FaultKind, Long> sum = new EnumMap<>(FaultKind.class);
        for (final FaultKind kind : FaultKind.values()) {
            sum.put(kind, faults.getOrDefault(kind, 0L) + one.faults().getOrDefault(kind, 0L));
        }
        final Map<String, Long> allCommands = new TreeMap<>(commands);
        one.commands().forEach((name, count) -> allCommands.merge(name, count, Long::sum));
        final Map<LoadEvent, Long> allLoad = new TreeMap<>(load);
        one.load().forEach((event, count) -> allLoad.merge(event, count, Long::sum));
        return new SweepTotals(
                clean + 1,
                failed,
                entries + one.entries(),
                calls + one.calls(),
                ran + one.ran(),
                notRun + one.notRun(),
                unknown + one.unknown(),
                begun + one.begun(),
                loads + one.loads(),
                loadsAmidWork + one.loadsAmidWork(),
                loadsAmidReports + one.loadsAmidReports(),
                terms + one.terms() + 1,
                simulatedNs + one.durationNs(),
                sum,
                bookings.plus(one.bookings()),
                allCommands,
                allLoad);
    }

    SweepTotals plusFailure() {
        return new SweepTotals(
                clean,
                failed + 1,
                entries,
                calls,
                ran,
                notRun,
                unknown,
                begun,
                loads,
                loadsAmidWork,
                loadsAmidReports,
                terms,
                simulatedNs,
                faults,
                bookings,
                commands,
                load);
    }
}
