package io.berth.ops.command;

import io.berth.ops.Output;
import io.berth.wire.NameText;

/** Names of tenants, functions and workers on the command line, and those that a cell has. */
final class Names {
    private Names() {}

    static String check(final String what, final String name) {
        Checks.check(
                NameText.isPossible(name),
                what
                        + ": a name has 1 to "
                        + NameText.MAX_BYTES
                        + " bytes and no control characters");
        return name;
    }

    /** A name may have a '/', but more often a tenant was meant. */
    static void warnOfSlash(final Output output, final String tenant, final String name) {
        final String[] parts = name.split("/", 2);
        if (parts.length == 2 && !parts[0].isEmpty() && !parts[1].isEmpty()) {
            output.err()
                    .printf(
                            "berth: this is function '%s' of tenant %s; for one of tenant %s give '%s --tenant %3$s'%n",
                            name, tenant, parts[0], parts[1]);
        }
    }

    static void warnOfTenant(final Output output, final String name) {
        warn(output, "tenant", name, NameText.tenantFault(name));
    }

    /** Warns of a stored name that no new one may have. @param fault null: nothing to say. */
    static void warn(
            final Output output, final String what, final String name, final String fault) {
        if (fault != null) {
            output.err()
                    .println(
                            String.format(
                                    "berth: %s '%s' stays in use, but %s: better give it another name",
                                    what, name, fault));
        }
    }
}
