package io.berth.simulation;

import io.berth.simulation.model.Call;
import io.berth.simulation.view.StateView;
import java.util.List;

/** Observes each Raft log entry and its outputs, right after the state machine applies it. */
public interface EntryObserver {
    /** Receives an entry as it was sent, its outputs in order, and the resulting state. */
    void onEntry(List<Call> entry, List<Call> outputs, StateView state);
}
