package io.berth.placement;

import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.view.CallJournal;

/**
 * The state machine as the clustered service sees it: commands in, a snapshot out and in, and what
 * to publish of it.
 */
public interface StateMachine {
    PlacementCommands commands();

    /**
     * @return whether the cell has its settings.
     */
    boolean initialised();

    /**
     * @return how many log entries have been applied.
     */
    long entries();

    /**
     * @return digest over every entry and output so far (rule 37).
     */
    long rollingDigest();

    /**
     * @return the cell epoch in force (rule 2); 0 before the cell has settings.
     */
    int cellEpoch();

    /**
     * @return Hellos since the last raise of the epoch that showed numbers never issued: each
     *     proves that the state went back (rule 2).
     */
    long provenBack();

    /**
     * @return whether any call waits.
     */
    boolean hasQueued();

    /**
     * @return whether nothing is issued: the state was restored and its epoch not yet raised, or a
     *     raise is under way.
     */
    boolean held();

    /**
     * @return what the cell decides by, see {@link FeatureLevel}.
     */
    int featureLevel();

    /** Slots that bookings hold. */
    int bookingsHeld();

    /** Bookings that were running most of the time when their workers last told. */
    int bookingsRunning();

    /** Runs under bookings that have ended, as far as their workers have told. */
    long bookedRuns();

    /** From now on takes notes of calls, which changes no decision. */
    CallJournal keepJournal();

    /** Null where there is no such function. */
    String tenantOfFunction(long functionId);

    /** Null where no such invocation is open. */
    String tenantOfInvocation(long invocationId);

    /** Negative where there is no such worker, or it has no session. */
    long sessionOfWorker(long workerId);

    /**
     * Writes everything; the sink gets whole records in order.
     *
     * @param logPosition kept in the header.
     */
    void saveTo(SnapshotSink sink, long logPosition);

    /**
     * @return a loader into this state, which must not have seen an entry yet.
     */
    SnapshotLoader loader();
}
