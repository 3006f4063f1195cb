package io.berth.client;

import io.berth.wire.NameText;
import io.berth.wire.Qualifier;
import java.util.function.BooleanSupplier;

/** Which names an operator may say. */
final class AdminNames {
    private AdminNames() {}

    static void checkName(final String what, final String name) {
        if (!NameText.isPossible(name)) {
            throw new IllegalArgumentException(
                    what + " must be 1 to 64 bytes without control characters: " + name);
        }
    }

    /** Throws where there is a fault, unless the cell has the name: it stays in use. */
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

    /** The name may end with a version or an alias. */
    static void checkFunction(final String name) {
        if (!Qualifier.isPossibleFunction(name)) {
            checkName("function name", name);
        }
    }
}
