package io.berth.client;

import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import java.util.function.BooleanSupplier;

/** Validates the names in admin requests. */
final class AdminNames {
    private AdminNames() {}

    static void checkName(final String what, final String name) {
        if (!NameText.isPossible(name)) {
            throw new IllegalArgumentException(
                    what + " must be 1 to 64 bytes without control characters: " + name);
        }
    }

    /** Rejects an invalid name unless it already exists, so that older names keep working. */
    static void checkNewName(
            final String what,
            final String name,
            final String fault,
            final BooleanSupplier isKnown) {
        if (fault != null && !isKnown.getAsBoolean()) {
            throw new IllegalArgumentException(
                    "no new " + what + " can be named '" + name + "': " + fault);
        }
    }

    /** Validates a function name, which may end with a version or an alias. */
    static void checkFunction(final String name) {
        if (!Qualifier.isPossibleFunction(name)) {
            checkName("function name", name);
        }
    }
}
