package io.berth.placement.view;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.schemas.protocol.StopCause;
import java.util.Arrays;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Counters and recent rejections for up to {@value #MOST} functions. A new function replaces one
 * that was deleted or has not been called for ten minutes.
 */
final class FunctionTallies {
    static final int MOST = 256;
    static final int REFUSALS = 8;
    static final long IDLE_NS = 600_000_000_000L;

    /** The counters of one function. */
    static final class Tally {
        /** Kept per function, so that another function's rejections cannot displace them. */
        final NoteRing refusals = new NoteRing(REFUSALS);

        final long[] runBuckets = new long[ClusterOverview.Latency.BUCKETS];
        long functionId;
        long calledNs;
        long runs;
        long runNs;
        long waitNs;
        long cold;
        long refused;
        StopCause stopCause = StopCause.NONE;
        long stoppedNs = CallNote.NEVER;
    }

    final Tally[] all = new Tally[MOST];
    private final Long2ObjectHashMap<Tally> byId = new Long2ObjectHashMap<>();
    private final PlacementState state;
    private int hand;

    FunctionTallies(final PlacementState state) {
        this.state = state;
        Arrays.setAll(all, i -> new Tally());
    }

    /** Returns the function's tally, or null if it has none. */
    Tally find(final long functionId) {
        return byId.get(functionId);
    }

    /** Marks the function as in use and returns its tally, or null if no tally is free. */
    Tally called(final long functionId) {
        final Tally known = find(functionId);
        final Tally tally = known == null ? claim(functionId) : known;
        if (tally != null) {
            tally.calledNs = state.nowNs();
        }
        return tally;
    }

    /** Tries to claim a tally, examining just one per call so that no call pays for a search. */
    private Tally claim(final long functionId) {
        final Tally tally = all[hand];
        hand = (hand + 1) % MOST;
        if (indexOf(tally) != RecordTable.NONE && state.nowNs() - tally.calledNs < IDLE_NS) {
            return null;
        }
        byId.remove(tally.functionId);
        byId.put(functionId, tally);
        tally.functionId = functionId;
        tally.runs = tally.runNs = tally.waitNs = tally.cold = tally.refused = 0;
        Arrays.fill(tally.runBuckets, 0);
        tally.stopCause = StopCause.NONE;
        tally.stoppedNs = CallNote.NEVER;
        return tally;
    }

    /** Returns the index of the tally's function, or -1 if it is unused or deleted. */
    int indexOf(final Tally tally) {
        final int function =
                tally.functionId == 0 ? RecordTable.NONE : state.findFunction(tally.functionId);
        return function == RecordTable.NONE
                        || state.functions.get(function, FunctionTable.DELETED) == 1
                ? RecordTable.NONE
                : function;
    }
}
