package io.berth.ops.cli;

import io.berth.wire.NameText;

/** Validates the names of tenants, functions and workers. */
public final class Names {
    private Names() {}

    public static String check(final String what, final String name) {
        Checks.check(
                NameText.isPossible(name),
                what
                        + ": a name has 1 to "
                        + NameText.MAX_BYTES
                        + " bytes and no control characters");
        return name;
    }

    public static void warnOfTenant(final Output output, final String name) {
        warn(output, "tenant", name, NameText.tenantFault(name));
    }

    /** Warns about an existing name that is no longer allowed, unless {@code fault} is null. */
    public static void warn(
            final Output output, final String what, final String name, final String fault) {
        if (fault != null) {
            output.err()
                    .println(
                            String.format(
                                    "berth: %s '%s' still works, but %s; consider renaming it",
                                    what, name, fault));
        }
    }
}
