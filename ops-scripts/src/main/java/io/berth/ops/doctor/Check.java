package io.berth.ops.doctor;

import java.util.List;
import java.util.function.BiFunction;

/** One check of a host. Its short, stable name labels its findings. */
record Check(String name, Looker looker) {
    /** Inspects the host. Returns no findings if the check does not apply. */
    interface Looker {
        List<Finding> look(Host host, Wanted wanted);
    }

    /** Creates a check that always has exactly one finding. */
    static Check of(final String name, final BiFunction<Host, Wanted, Finding> looker) {
        return new Check(name, (host, wanted) -> List.of(looker.apply(host, wanted)));
    }

    /** Runs the check. An exception becomes a warning, so that the other checks still run. */
    List<Finding> look(final Host host, final Wanted wanted) {
        List<Finding> found;
        try {
            found = looker.look(host, wanted);
        } catch (final RuntimeException ex) {
            found =
                    List.of(
                            Finding.warning(
                                    "cannot be determined: " + ex,
                                    "a host whose /proc and /sys can be read",
                                    ""));
        }
        return found.stream().map(finding -> finding.of(name)).toList();
    }
}
