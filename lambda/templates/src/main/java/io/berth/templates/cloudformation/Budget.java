package io.berth.templates.cloudformation;

import io.berth.document.Node;
import java.util.function.Supplier;

/** Bounds the work for one template, whatever its references multiply. */
final class Budget {
    static final int MAX_STEPS = 3_000_000;
    static final int MAX_DEPTH = 200;

    private static final int CHARACTERS_PER_STEP = 16;

    private long steps;
    private int depth;

    void spend(final Node at, final long count) {
        steps += count;
        if (steps > MAX_STEPS) {
            throw at.error(
                    "the template expands to more than %s values: split it into several"
                            .formatted(MAX_STEPS));
        }
    }

    void spendOn(final Node at, final String text) {
        spend(at, 1 + text.length() / CHARACTERS_PER_STEP);
    }

    /** Runs one step of a recursion. */
    <T> T nested(final Node at, final Supplier<T> step) {
        spend(at, 1);
        if (depth == MAX_DEPTH) {
            throw at.error("references are nested more than " + MAX_DEPTH + " levels deep");
        }
        depth++;
        try {
            return step.get();
        } finally {
            depth--;
        }
    }
}
