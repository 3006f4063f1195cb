package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the values of a CloudFormation template, with the lines of the original. */
final class Nodes {
    static final int MAX_ITEMS = 1_000;

    private Nodes() {}

    /** Returns a map of alternating keys and values. It leaves out null and absent values. */
    static Node map(final Position position, final Object... keysAndValues) {
        final Map<String, Node> entries = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            final Node value = of(position, keysAndValues[i + 1]);
            if (!value.isAbsent()) {
                entries.put((String) keysAndValues[i], value);
            }
        }
        return Node.map(position, entries);
    }

    /** Returns a map with one value, or nothing if that value is absent. */
    static Node wrapped(final String key, final Node value) {
        return value.isAbsent() ? value : map(value.position(), key, value);
    }

    /** Returns the node for a node, text, number, boolean, list of these, or null. */
    static Node of(final Position position, final Object value) {
        if (value instanceof final Node node) {
            return node;
        }
        if (value instanceof final List<?> items) {
            return Node.list(position, items.stream().map(item -> of(position, item)).toList());
        }
        if (value instanceof final String text) {
            return Node.text(position, text);
        }
        return value == null ? Node.absent(position) : Node.literal(position, value.toString());
    }

    static Node ref(final Position position, final String id) {
        return map(position, "Ref", id);
    }

    static Node arn(final Position position, final String id) {
        return map(position, "Fn::GetAtt", List.of(id, "Arn"));
    }

    static Node join(final Position position, final Object... parts) {
        return map(position, "Fn::Join", List.of("", List.of(parts)));
    }

    static Node or(final Node value, final Object fallback) {
        return value.isAbsent() && fallback != null ? of(value.position(), fallback) : value;
    }

    /** Returns whether a value is an intrinsic function, such as {@code Ref}. */
    static boolean isIntrinsic(final Node node) {
        return node.isMap()
                && node.entries().size() == 1
                && (node.has("Ref")
                        || node.entries().keySet().iterator().next().startsWith("Fn::"));
    }

    /** Returns whether a switch that may also be a map of settings is on. */
    static boolean isOn(final Node node) {
        return node.isMap() || node.bool(false);
    }

    /** Returns a list's items. The framework takes a single value for a list of one. */
    static List<Node> oneOrMany(final Node node) {
        if (node.isList() && node.items().size() > MAX_ITEMS) {
            throw node.error("a list has at most " + MAX_ITEMS + " items");
        }
        return node.isList() || node.isAbsent() ? node.items() : List.of(node);
    }

    /** Returns {@code base} with the values of {@code over}. Maps are merged at every level. */
    static Node merged(final Node base, final Node over) {
        if (!base.isMap() || !over.isMap() || isIntrinsic(base) || isIntrinsic(over)) {
            return over.isAbsent() ? base : over;
        }
        final Map<String, Node> entries = new LinkedHashMap<>(base.entries());
        over.entries().forEach((key, value) -> entries.merge(key, value, Nodes::merged));
        return Node.map(base.position(), entries);
    }
}
