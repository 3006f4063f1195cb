package io.berth.deploy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Collects the ways in which a resource differs from what a release asks for. */
final class Differences {
    private final List<String> found = new ArrayList<>();
    private boolean hasUnlisted;

    /** Notes a setting with both its values, if they differ. */
    Differences value(final String setting, final Object now, final Object wanted) {
        if (!Objects.equals(now, wanted)) {
            found.add("%s from %s to %s".formatted(setting, textOf(now), textOf(wanted)));
        }
        return this;
    }

    /** Notes only the name of a setting whose values are long or may be secret. */
    Differences name(final String setting, final Object now, final Object wanted) {
        if (!Objects.equals(now, wanted)) {
            found.add(setting);
        }
        return this;
    }

    /** Notes the keys that are added, changed or removed, but not their values. */
    Differences keys(final String what, final Map<String, ?> now, final Map<String, ?> wanted) {
        final Set<String> keys = new TreeSet<>(now.keySet());
        keys.addAll(wanted.keySet());
        for (final String key : keys) {
            final String change =
                    !now.containsKey(key)
                            ? " added"
                            : wanted.containsKey(key) ? " changed" : " removed";
            name(what + ' ' + key + change, now.get(key), wanted.get(key));
        }
        return this;
    }

    /** Notes a setting that the plan lists as a separate resource. */
    Differences unlisted(final Object now, final Object wanted) {
        hasUnlisted |= !Objects.equals(now, wanted);
        return this;
    }

    boolean isEmpty() {
        return found.isEmpty() && !hasUnlisted;
    }

    List<String> list() {
        return List.copyOf(found);
    }

    private static String textOf(final Object value) {
        return value == null || value.toString().isEmpty() ? "none" : value.toString();
    }
}
