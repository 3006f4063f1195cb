package io.berth.ops.doctor;

import java.util.List;
import java.util.function.BiFunction;

/**
 * Looks at one thing, or a few that belong together.
 *
 * @param name of what it finds: short, stable.
 * @param looker finds it.
 */
record Check(String name, Looker looker) {
    /** Finds what there is; nothing where the host has no such thing. */
    interface Looker {
        List<Finding> look(Host host, Wanted wanted);
    }

    /** Of what there is once. */
    static Check of(final String name, final BiFunction<Host, Wanted, Finding> looker) {
        return new Check(name, (host, wanted) -> List.of(looker.apply(host, wanted)));
    }

    /** What it found; a check that fails itself is a warning and spoils no other. */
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
