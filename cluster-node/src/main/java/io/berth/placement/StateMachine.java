package io.berth.placement;

import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.view.CallJournal;

/** The state machine as seen by the clustered service: commands, snapshots and metrics. */
public interface StateMachine {
    PlacementCommands commands();

    /** Returns whether the cluster has received its settings. */
    boolean initialised();

    /** Returns the number of log entries applied. */
    long entries();

    /** Returns the digest of all entries and outputs so far (rule 37). */
    long rollingDigest();

    /** Returns the current cluster epoch (rule 2), or 0 before initialisation. */
    int cellEpoch();

    /** Returns how many Hellos have proved a state regression since the last raise (rule 2). */
    long provenBack();

    /** Returns whether any call is queued. */
    boolean hasQueued();

    /** Returns whether the cluster issues no IDs until an epoch raise completes. */
    boolean held();

    /** Returns the {@link FeatureLevel} in force. */
    int featureLevel();

    /** Returns the number of slots held by bookings. */
    int bookingsHeld();

    /** Returns the number of bookings that were mostly busy in their workers' last reports. */
    int bookingsRunning();

    /** Returns the number of finished booked runs that workers have reported. */
    long bookedRuns();

    /** Starts recording calls in a journal, which affects no decision. */
    CallJournal keepJournal();

    /** Returns the name of the function's tenant, or null if the function is unknown. */
    String tenantOfFunction(long functionId);

    /** Returns whether deploying this jar would add code to the workers' JVMs. */
    boolean addsInProcessCode(String tenant, String name, String handlerCode);

    /** Returns the same for a rollback to a version, or with 0 to the previous deployment. */
    boolean restoresInProcessCode(String tenant, String name, long revision, int version);

    /** Returns the name of the invocation's tenant, or null if the invocation is not open. */
    String tenantOfInvocation(long invocationId);

    /** Returns the worker's session ID; negative if the worker is unknown or has no session. */
    long sessionOfWorker(long workerId);

    /** Writes a snapshot as a sequence of whole records, with the log position in its header. */
    void saveTo(SnapshotSink sink, long logPosition);

    /** Copies the state. The result writes what {@link #saveTo} would now, until the next copy. */
    SnapshotSource copy(long logPosition);

    /** Allocates what the next {@link #copy} needs. The last one must no longer be in use. */
    default void prepareCopy() {}

    /** Returns a snapshot loader. The state machine must not have applied any entry yet. */
    SnapshotLoader loader();
}
