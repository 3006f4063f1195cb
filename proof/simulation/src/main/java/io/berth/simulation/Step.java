package io.berth.simulation;

import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.List;

/**
 * One entry of the log with everything around it.
 *
 * @param entry the calls that make the entry, as they were sent.
 * @param outputs what the heart said, in order.
 */
public record Step(List<Call> entry, List<Call> outputs, StateView before, StateView after) {
    public Call command() {
        return entry.get(0);
    }

    public boolean is(final String command) {
        return command().name().equals(command);
    }

    /** The outputs of this name, in order. */
    public List<Call> said(final String name) {
        final List<Call> named = new ArrayList<>();
        for (final Call output : outputs) {
            if (output.name().equals(name)) {
                named.add(output);
            }
        }
        return named;
    }

    /** What the operator was told of this command; null if nothing was. */
    public Call adminResult() {
        for (final Call output : outputs) {
            if (output.name().equals("adminResult")) {
                return output;
            }
        }
        return null;
    }

    /** True if an operator's command was carried out. */
    public boolean isDone() {
        final Call result = adminResult();
        return result != null && reasonOf(result).equals("NONE");
    }

    /** Cluster time of the entry. */
    public long nowNs() {
        return after.clusterTimeNs();
    }

    public static String reasonOf(final Call output) {
        return output.argument("reason").toString();
    }
}
