package io.berth.simulation.check;

import io.berth.simulation.model.Call;
import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.List;

/** A Raft log entry as it was sent, its outputs in order, and the state before and after it. */
public record Step(List<Call> entry, List<Call> outputs, StateView before, StateView after) {
    public Call command() {
        return entry.get(0);
    }

    public boolean is(final String command) {
        return command().name().equals(command);
    }

    /** Returns the outputs with the given name, in order. */
    public List<Call> said(final String name) {
        final List<Call> named = new ArrayList<>();
        for (final Call output : outputs) {
            if (output.name().equals(name)) {
                named.add(output);
            }
        }
        return named;
    }

    /** Returns the response to the operator's command, or null if there is none. */
    public Call adminResult() {
        for (final Call output : outputs) {
            if (output.name().equals("adminResult")) {
                return output;
            }
        }
        return null;
    }

    /** Returns whether the entry is an operator command that succeeded. */
    public boolean isDone() {
        final Call result = adminResult();
        return result != null && reasonOf(result).equals("NONE");
    }

    /** Returns the cluster time of the entry. */
    public long nowNs() {
        return after.clusterTimeNs();
    }

    public static String reasonOf(final Call output) {
        return output.argument("reason").toString();
    }
}
