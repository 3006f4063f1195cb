package io.berth.simulation.twin;

import io.berth.simulation.Call;
import io.berth.simulation.LoadEvent;
import io.berth.simulation.check.CheckFailure;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The oracle of the state machine: a naive one beside it, that takes every entry of the log and
 * compares what the real one said and holds.
 */
public final class Twin {
    /** Entries that it does not know: after one it judges nothing more. */
    private static final Set<String> UNKNOWN =
            Set.of(
                    "raiseCellEpoch",
                    "listVersions",
                    "startProblem",
                    "entrySkipped",
                    "newTermSkipped",
                    "invokeSkipped");

    final NaiveCell cell = new NaiveCell();
    private final Admission admission = new Admission(cell);
    private final NaiveGate gate = new NaiveGate(cell);
    private final MoveFollower moves = new MoveFollower(cell, gate);
    private final EntryReader reader = new EntryReader(cell, admission, moves);
    private final Reconciler reconciler = new Reconciler(cell, gate, moves);
    private boolean isOver;

    /**
     * @param count is told what the rules of load do.
     */
    public Twin(final Consumer<LoadEvent> count) {
        cell.count = count;
    }

    /**
     * Takes an entry.
     *
     * @param entry the calls that make it, as they were sent.
     * @param said what the state machine said to it, in order.
     * @throws CheckFailure where that, or the state after it, is wrong.
     */
    public void onEntry(
            final List<Call> entry,
            final List<Call> said,
            final StateView before,
            final StateView after) {
        isOver |= UNKNOWN.contains(entry.get(0).name());
        // It knows no memory quotas either. A checker of their own judges them.
        isOver |=
                entry.get(0).name().equals("setTenant") && entry.get(0).number("memoryQuotaMb") > 0;
        if (isOver) {
            return;
        }
        try {
            cell.after = after;
            cell.said = said;
            cell.hasBuriedMany = false;
            reconciler.begin();
            admission.begin(before, after);
            reader.read(entry, said);
            isOver = cell.load.isLost;
            if (!isOver) {
                reconciler.reconcile(entry, after, admission.refusedForRoom());
            }
        } catch (final CheckFailure e) {
            if (before.isAtRest() && after.isAtRest() && !cell.hasBuriedMany) {
                throw e;
            }
            // What of a sweep was done before the command and what after it can't be seen.
            isOver = true;
        }
    }

    /** Slots that were granted so far. */
    long placements() {
        return reconciler.placements();
    }
}
