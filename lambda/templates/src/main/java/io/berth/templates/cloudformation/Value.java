package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.templates.MissingValue;
import java.util.Set;

/**
 * The result of an evaluation.
 *
 * @param node has a placeholder for each part that is not known.
 * @param missing what the user must give if something that is deployed needs this value.
 */
record Value(Node node, Set<MissingValue> missing) {
    boolean isKnown() {
        return missing.isEmpty();
    }

    /** Returns the text of a scalar, or else an empty string. */
    String textOrEmpty() {
        return node.isScalar() ? node.text() : "";
    }

    /** Returns the text, and adds what it lacks to {@code needs}. */
    String textFor(final Set<MissingValue> needs) {
        needs.addAll(missing);
        return node.text();
    }
}
