package io.berth.simulation.model;

import java.util.List;

/** A worker process as the checkers see it. */
public interface RunningWorker {
    String name();

    /** Returns the incarnation with which the worker currently registers. */
    long incarnation();

    /** Returns the runs in progress in the worker's sandboxes. */
    List<SandboxRun> runs();
}
