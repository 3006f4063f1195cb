package io.berth.templates.cloudformation;

import io.berth.document.Dialect;
import io.berth.document.Node;
import io.berth.templates.MissingValue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Evaluates the template's {@code Conditions}, each at most once. */
final class Conditions {
    /** A condition's result, which means nothing while values are missing. */
    record Truth(boolean holds, Set<MissingValue> missing) {
        boolean isKnown() {
            return missing.isEmpty();
        }
    }

    private final Stack stack;
    private final Node declared;
    private final Map<String, Truth> results = new HashMap<>();
    private final Set<String> inProgress = new HashSet<>();

    Conditions(final Stack stack, final Node declared) {
        this.stack = stack;
        this.declared = declared;
    }

    /** Returns the result of the condition of a resource or an output, which need not have one. */
    Truth attachedTo(final Node entry) {
        return entry.has("Condition") ? named(entry.get("Condition")) : new Truth(true, Set.of());
    }

    /** Returns the result of the condition that {@code name} names. */
    Truth named(final Node name) {
        final String key = Dialect.CLOUDFORMATION.keyOf(declared, name);
        if (!declared.has(key)) {
            throw name.error("the template has no condition " + key + ": check its spelling");
        }
        if (!results.containsKey(key)) {
            if (!inProgress.add(key)) {
                throw name.error("the condition " + key + " depends on itself");
            }
            try {
                results.put(key, of(declared.get(key)));
            } finally {
                inProgress.remove(key);
            }
        }
        return results.get(key);
    }

    Truth of(final Node node) {
        return stack.budget().nested(node, () -> evaluate(node));
    }

    private Truth evaluate(final Node node) {
        if (node.has("Condition")) {
            return named(node.get("Condition"));
        }
        if (node.has("Fn::And")) {
            return decidedBy(false, node.get("Fn::And"));
        }
        if (node.has("Fn::Or")) {
            return decidedBy(true, node.get("Fn::Or"));
        }
        if (node.has("Fn::Not")) {
            final Truth inner = of(Evaluator.arguments(node.get("Fn::Not"), 1, 1).get(0));
            return new Truth(!inner.holds(), inner.missing());
        }
        if (node.has("Fn::Equals")) {
            final List<Node> sides = Evaluator.arguments(node.get("Fn::Equals"), 2, 2);
            final Set<MissingValue> needs = new LinkedHashSet<>();
            final String left = comparable(sides.get(0), needs);
            return new Truth(left.equals(comparable(sides.get(1), needs)), needs);
        }
        if (node.has("Fn::Contains")) {
            final List<Node> arguments = Evaluator.arguments(node.get("Fn::Contains"), 2, 2);
            final Value list = stack.evaluator().evaluate(arguments.get(0));
            final Set<MissingValue> needs = new LinkedHashSet<>(list.missing());
            final String sought = comparable(arguments.get(1), needs);
            return new Truth(
                    list.isKnown()
                            && list.node().items().stream()
                                    .anyMatch(item -> item.text("").equals(sought)),
                    needs);
        }
        final Value value = stack.evaluator().evaluate(node);
        return new Truth(value.isKnown() && value.node().bool(), value.missing());
    }

    private String comparable(final Node side, final Set<MissingValue> needs) {
        final Value value = stack.evaluator().evaluate(side);
        needs.addAll(value.missing());
        final Node node = value.node();
        return node.isList() || node.isMap() ? node.toString() : node.text("");
    }

    /** One operand with the {@code decisive} result makes the others unnecessary. */
    private Truth decidedBy(final boolean decisive, final Node operands) {
        final Set<MissingValue> needs = new LinkedHashSet<>();
        for (final Node operand : operands.items()) {
            final Truth truth = of(operand);
            if (truth.isKnown() && truth.holds() == decisive) {
                return truth;
            }
            stack.budget().spend(operand, truth.missing().size());
            needs.addAll(truth.missing());
        }
        return new Truth(!decisive, needs);
    }
}
