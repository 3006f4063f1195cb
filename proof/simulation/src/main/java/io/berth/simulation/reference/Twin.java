package io.berth.simulation.reference;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The reference model's entry point: applies each Raft log entry to the model and compares the
 * result with the state machine's outputs and state.
 */
public final class Twin {
    /** Unsupported entry types. The model stops checking at the first such entry. */
    private static final Set<String> UNKNOWN =
            Set.of(
                    "raiseCellEpoch",
                    "listVersions",
                    "handover",
                    "startProblem",
                    "entrySkipped",
                    "newTermSkipped",
                    "invokeSkipped");

    final NaiveCluster cell = new NaiveCluster();
    private final Admission admission = new Admission(cell);
    private final NaiveGate gate = new NaiveGate(cell);
    private final MoveFollower moves = new MoveFollower(cell, gate);
    private final EntryReader reader = new EntryReader(cell, admission, moves);
    private final Reconciler reconciler = new Reconciler(cell, gate, moves);
    private boolean isOver;

    /** Creates a model that reports load-based decisions to {@code count}. */
    public Twin(final Consumer<LoadEvent> count) {
        cell.count = count;
    }

    /**
     * Applies an entry as it was sent, and checks the state machine's outputs {@code said} and its
     * state {@code after}. Throws {@link CheckFailure} if either is wrong.
     */
    public void onEntry(
            final List<Call> entry,
            final List<Call> said,
            final StateView before,
            final StateView after) {
        isOver |= UNKNOWN.contains(entry.get(0).name());
        // The model does not support memory quotas either; QuotaChecker checks them.
        isOver |=
                entry.get(0).name().equals("setTenant") && entry.get(0).number("memoryQuotaMb") > 0;
        if (isOver) {
            return;
        }
        try {
            cell.after = after;
            cell.said = said;
            cell.hasBuriedMany = false;
            cell.leaving.clear();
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
            // The order of a sweep and the command is unknown, so the model stops checking.
            isOver = true;
        }
    }

    /** Returns the number of slots granted so far. */
    long placements() {
        return reconciler.placements();
    }
}
