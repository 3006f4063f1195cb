package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.Omission;
import io.berth.templates.cloudformation.StackReader;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The resources that the framework would generate, and the template with the file's own. */
final class GeneratedStack {
    private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\{(\\w++)[.}]");

    /** The types of the resources that the framework generates but Berth has no use for. */
    private static final Map<Pattern, String> UNUSED =
            Map.of(
                    Pattern.compile("IamRoleLambdaExecution"), "AWS::IAM::Role",
                    Pattern.compile("ServerlessDeploymentBucket|S3Bucket.+"), "AWS::S3::Bucket",
                    Pattern.compile("SNSTopic.+"), "AWS::SNS::Topic",
                    Pattern.compile("CognitoUserPool.+"), "AWS::Cognito::UserPool",
                    Pattern.compile("(?!S3Bucket|SNSTopic|CognitoUserPool).+LogGroup"),
                            "AWS::Logs::LogGroup");

    private final Map<String, Node> resources = new LinkedHashMap<>();
    private final Set<String> apiParts = new HashSet<>();
    private final Findings findings;

    GeneratedStack(final Findings findings) {
        this.findings = findings;
    }

    boolean has(final String id) {
        return resources.containsKey(id);
    }

    /** Returns {@code id}, with a number if different names have led to the same ID. */
    String free(final String id) {
        String free = id;
        for (int i = resources.size(); has(free); i++) {
            free = id + i;
        }
        return free;
    }

    /** Adds a resource, whose properties are alternating keys and values. */
    void add(
            final Position position,
            final String id,
            final String type,
            final Object... properties) {
        add(id, type, Nodes.map(position, properties));
    }

    void add(final String id, final String type, final Node properties) {
        final Node resource =
                Nodes.map(properties.position(), "Type", type, "Properties", properties);
        if (type.startsWith("AWS::ApiGateway")) {
            apiParts.add(id + " (" + type + ")");
        }
        final Node other = resources.put(id, resource);
        if (other != null) {
            throw resource.error(
                    "this and line %s both define %s: rename or remove one"
                            .formatted(other.position().line(), id));
        }
        if (resources.size() > StackReader.MAX_RESOURCES) {
            throw resource.error(
                    "the functions and events need more than %s resources: split the service into several"
                            .formatted(StackReader.MAX_RESOURCES));
        }
        if (Integer.bitCount(resources.size()) == 1) {
            // Each function copies the provider's settings, so check the size before all have done
            // so.
            Node.map(properties.position(), resources);
        }
    }

    /**
     * Puts the resources that were added since {@link #size} returned {@code start} under a
     * condition.
     */
    void restrict(final int start, final Node condition) {
        if (!condition.isAbsent()) {
            resources.entrySet().stream()
                    .skip(start)
                    .forEach(
                            entry -> entry.setValue(entry.getValue().with("Condition", condition)));
        }
    }

    /**
     * Passes on keys that may protect routes. The stack's reader reports them and closes the
     * routes.
     */
    void addProperties(final String id, final Node unknownKeys) {
        merge(id, Nodes.wrapped("Properties", unknownKeys));
    }

    /** Merges further keys into a resource. */
    void merge(final String id, final Node more) {
        resources.put(id, Nodes.merged(resources.get(id), more));
    }

    /**
     * Returns whether an omission is only about a generated part of an API, which the user never
     * wrote.
     */
    boolean isPlumbing(final Omission omission) {
        return !omission.matters() && apiParts.contains(omission.subject());
    }

    int size() {
        return resources.size();
    }

    /** Returns the template, with the file's {@code resources}, which may be a list of parts. */
    Node template(final Section root) {
        Node own = Nodes.map(root.position());
        for (final Node part : Nodes.oneOrMany(root.needed("resources"))) {
            own = Nodes.merged(own, withKnownParts(findings.needed(part)));
        }
        final Map<String, Node> template = new LinkedHashMap<>(own.entries());
        template.remove("extensions");
        final Map<String, Node> named = new LinkedHashMap<>(own.get("extensions").entries());
        named.putAll(own.get("Resources").entries());
        collectReferences(own, named);
        resources.values().forEach(resource -> collectReferences(resource, named));
        for (final String id : named.keySet()) {
            if (!has(id)
                    && !own.get("Resources").get(id).has("Type")
                    && !own.get("Parameters").has(id)
                    && !id.contains("::")) {
                addStandIn(id, named.get(id).position(), root.node().has("plugins"));
            }
        }
        own.get("Resources")
                .entries()
                .forEach((id, value) -> resources.merge(id, value, Nodes::merged));
        own.get("extensions").entries().forEach(this::extend);
        template.put("Resources", Node.map(root.position(), resources));
        final Map<String, Node> parameters = new LinkedHashMap<>(own.get("Parameters").entries());
        findings.parameters()
                .forEach(
                        name ->
                                parameters.put(
                                        name, findings.declarationOf(root.position(), name)));
        template.put("Parameters", Node.map(root.position(), parameters));
        return Node.map(root.position(), template);
    }

    /** Asks for the unknown values that decide which resources exist. */
    private Node withKnownParts(final Node part) {
        final Map<String, Node> sections = new LinkedHashMap<>();
        part.entries()
                .forEach(
                        (key, value) -> {
                            final Node section = findings.needed(value);
                            if (section.isMap()) {
                                final Map<String, Node> entries =
                                        new LinkedHashMap<>(section.entries());
                                entries.values()
                                        .removeIf(entry -> findings.needed(entry).isAbsent());
                                sections.put(key, Node.map(section.position(), entries));
                            } else if (!section.isAbsent()) {
                                sections.put(key, section);
                            }
                        });
        return Node.map(part.position(), sections);
    }

    private void collectReferences(final Node node, final Map<String, Node> names) {
        if (Nodes.isIntrinsic(node) && !findings.isUnknown(node)) {
            final Node argument = node.entries().values().iterator().next();
            final Node first =
                    argument.isList() && !argument.items().isEmpty()
                            ? argument.items().get(0)
                            : argument;
            if (first.isScalar() && node.has("Fn::Sub")) {
                final Node locals =
                        argument.isList()
                                ? argument.items().get(argument.items().size() - 1)
                                : argument;
                SUBSTITUTION
                        .matcher(first.text())
                        .results()
                        .filter(one -> !locals.has(one.group(1)))
                        .forEach(one -> names.putIfAbsent(one.group(1), node));
            } else if (first.isScalar() && (node.has("Ref") || node.has("Fn::GetAtt"))) {
                names.putIfAbsent(first.text().split("\\.", 2)[0], node);
            }
        }
        (node.isMap() ? node.entries().values() : node.isList() ? node.items() : List.<Node>of())
                .forEach(child -> collectReferences(child, names));
    }

    /** Adds a resource that is left out, so that a reference to it is asked for as a parameter. */
    private void addStandIn(final String id, final Position position, final boolean hasPlugins) {
        UNUSED.entrySet().stream()
                .filter(kind -> kind.getKey().matcher(id).matches())
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> Optional.ofNullable(hasPlugins ? "Custom::FromPlugin" : null))
                .ifPresent(type -> add(position, id, type));
    }

    /** Unlike a resource with the same ID, an extension replaces each property as a whole. */
    private void extend(final String id, final Node extension) {
        if (!has(id)) {
            throw extension.error("there is no resource " + id + " to extend");
        }
        final Map<String, Node> properties =
                new LinkedHashMap<>(resources.get(id).get("Properties").entries());
        properties.putAll(findings.needed(extension.get("Properties")).entries());
        resources.put(
                id,
                Nodes.merged(resources.get(id), extension)
                        .with("Properties", Node.map(extension.position(), properties)));
    }
}
