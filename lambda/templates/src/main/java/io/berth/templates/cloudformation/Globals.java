package io.berth.templates.cloudformation;

import io.berth.document.Node;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Applies SAM's {@code Globals}: maps merge, lists are joined, and other values are replaced. */
final class Globals {
    private static final String PREFIX = "AWS::Serverless::";
    private static final String PROPERTIES = "Properties";
    private static final List<String> SECTIONS =
            List.of(
                    "Function",
                    "Api",
                    "HttpApi",
                    "LayerVersion",
                    "SimpleTable",
                    "StateMachine",
                    "CapacityProvider",
                    "WebSocketApi");

    private final Node sections;
    private final Budget budget;

    Globals(final Node sections, final Budget budget) {
        this.sections = sections;
        this.budget = budget;
        sections.entries()
                .forEach(
                        (name, section) -> {
                            if (!SECTIONS.contains(name)) {
                                throw section.error(
                                        "Globals has no section %s: use one of %s"
                                                .formatted(name, String.join(", ", SECTIONS)));
                            }
                        });
    }

    /** Returns the resource with the global properties of its type. */
    Node applyTo(final Node resource) {
        final String type = resource.get("Type").text();
        final Node ignored = resource.get("IgnoreGlobals");
        if (!type.startsWith(PREFIX) || ignored.isScalar() && ignored.text().equals("*")) {
            return resource;
        }
        final Node section = sections.get(type.substring(PREFIX.length()));
        final Map<String, Node> global = new LinkedHashMap<>(section.entries());
        ignored.items().forEach(key -> global.remove(key.text()));
        final Node own = resource.get(PROPERTIES);
        if (global.isEmpty()) {
            return resource;
        }
        if (Evaluator.isFunction(own)) {
            throw own.error("Globals cannot be merged with a function: write the properties out");
        }
        budget.spend(resource, global.size());
        return resource.with(PROPERTIES, merge(Node.map(own.position(), global), own));
    }

    private Node merge(final Node global, final Node own) {
        if (own.isAbsent()) {
            return global;
        }
        if (global.isList() && own.isList()) {
            final List<Node> items = new ArrayList<>(global.items());
            items.addAll(own.items());
            budget.spend(own, items.size());
            return Node.list(own.position(), items);
        }
        if (!isPlainMap(global) || !isPlainMap(own)) {
            return own;
        }
        final Map<String, Node> entries = new LinkedHashMap<>(global.entries());
        own.entries().forEach((key, value) -> entries.merge(key, value, this::merge));
        budget.spend(own, entries.size());
        return Node.map(own.position(), entries);
    }

    private static boolean isPlainMap(final Node node) {
        return node.isMap() && !Evaluator.isFunction(node);
    }
}
