package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import io.berth.templates.cloudformation.StackReader;
import io.berth.templates.document.UnknownKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is left out of a service, and the values that are unknown.
 *
 * <p>An unknown value is a reference to a made-up CloudFormation parameter. It can therefore be
 * passed on like any other value, and is asked for only if something that is deployed uses it.
 */
final class Findings {
    private static final String PREFIX = "BerthUnknownValue";

    final UnknownKeys unknownKeys = new UnknownKeys();

    private final Map<String, List<MissingValue>> unknowns = new LinkedHashMap<>();
    private final Map<String, MissingValue> missing = new LinkedHashMap<>();
    private final Set<String> direct = new HashSet<>();
    private final Map<String, Node> inVariables = new HashMap<>();
    private final Map<Position, MissingValue> assumed = new HashMap<>();
    private final Set<Omission> omissions = new LinkedHashSet<>();

    Node unknown(final Position position, final String name, final String description) {
        final Node value =
                dependingOn(position, List.of(new MissingValue(position, name, description)));
        direct.add(value.get("Ref").text());
        return value;
    }

    /** Returns whether an unknown value is itself missing, rather than made from missing values. */
    boolean isDirect(final Node unknown) {
        return direct.contains(unknown.get("Ref").text());
    }

    Node dependingOn(final Position position, final List<MissingValue> causes) {
        final String id = PREFIX + unknowns.size();
        unknowns.put(id, causes);
        return Nodes.ref(position, id);
    }

    /** Gives an unknown value the form, with secrets, that replaces it in a function's variable. */
    Node withSecrets(final Node unknown, final Node form) {
        inVariables.put(unknown.get("Ref").text(), form);
        return unknown;
    }

    /** Returns what {@link #withSecrets} has given a node. */
    Optional<Node> formOf(final Node node) {
        return isUnknown(node)
                ? Optional.ofNullable(inVariables.get(node.get("Ref").text()))
                : Optional.empty();
    }

    /** Returns the declaration of a made-up parameter. */
    Node declarationOf(final Position position, final String parameter) {
        return Nodes.map(
                position, "Type", "String", StackReader.IN_VARIABLE, inVariables.get(parameter));
    }

    /** Returns the values for lack of which a node is unknown, or none. */
    List<MissingValue> causesOf(final Node node) {
        return node.has("Ref") && node.get("Ref").isScalar()
                ? unknowns.getOrDefault(node.get("Ref").text(), List.of())
                : List.of();
    }

    boolean isUnknown(final Node node) {
        return !causesOf(node).isEmpty();
    }

    /** Returns a value that the translation needs. An unknown one is asked for, and is absent. */
    Node needed(final Node node) {
        causesOf(node).forEach(cause -> missing.putIfAbsent(cause.name(), cause));
        return isUnknown(node) ? Node.absent(node.position()).inPlaceOf(node) : node;
    }

    /** Records that the value in a line is a fallback for one that AWS may have. */
    void assume(final Position position, final MissingValue value) {
        assumed.put(position, value);
    }

    /** Returns a value, which is unknown if it rests on such a fallback. */
    Node certain(final Node node) {
        final MissingValue cause = assumed.get(node.position());
        return cause == null ? node : dependingOn(node.position(), List.of(cause));
    }

    /** Returns the names of the made-up parameters. */
    Set<String> parameters() {
        return unknowns.keySet();
    }

    /** Returns all missing values, given those that the CloudFormation template lacks. */
    List<MissingValue> missing(final List<MissingValue> ofStack) {
        for (final MissingValue value : ofStack) {
            unknowns.getOrDefault(value.name(), List.of(value))
                    .forEach(cause -> missing.putIfAbsent(cause.name(), cause));
        }
        return List.copyOf(missing.values());
    }

    /** Reports a setting whose loss {@link Omission#stops stops} a deployment. */
    void refuse(final Node node, final String subject, final String reason) {
        omissions.add(Omission.stopping(node.position(), subject, reason));
    }

    /** Reports a part of the application that is plainly absent or closed. */
    void omit(final Node node, final String subject, final String reason) {
        omissions.add(new Omission(node.position(), subject, reason, true));
    }

    /** Reports something that the application does not need. */
    void note(final Node node, final String subject, final String reason) {
        omissions.add(new Omission(node.position(), subject, reason, false));
    }

    List<Omission> omissions() {
        return List.copyOf(omissions);
    }
}
