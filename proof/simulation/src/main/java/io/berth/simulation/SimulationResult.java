package io.berth.simulation;

import io.berth.simulation.model.LoadEvent;
import java.util.Map;

/**
 * Statistics of a simulation that passed.
 *
 * @param entries Raft log entries applied and checked.
 * @param rollingDigest the state machine's final digest, which is equal for equal settings.
 * @param durationNs simulated time.
 * @param loads snapshots taken and loaded.
 * @param terms leadership terms.
 * @param begun function runs started.
 * @param booked runs started under a booking, except the first run of each booking.
 * @param loadsAmidWork loaded snapshots that were taken in the middle of a sweep.
 * @param loadsAmidReports loaded snapshots that were taken between the chunks of a report.
 * @param commands how often each operator command is in the Raft log.
 * @param load how often each load-aware placement decision occurred.
 */
public record SimulationResult(
        long seed,
        long entries,
        long rollingDigest,
        long durationNs,
        long loads,
        long terms,
        long calls,
        long begun,
        long booked,
        long ran,
        long notRun,
        long unknown,
        long loadsAmidWork,
        long loadsAmidReports,
        Map<FaultKind, Long> faults,
        BookingCounts bookings,
        Map<String, Long> commands,
        Map<LoadEvent, Long> load) {}
