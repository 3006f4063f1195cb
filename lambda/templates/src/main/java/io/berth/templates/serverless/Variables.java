package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.templates.MissingValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Replaces the variables of a Serverless file with the values of their {@link Sources}. */
final class Variables {
    /** The longest chain of variables and nested values that need each other. */
    static final int MAX_CHAIN = 120;

    private static final int MAX_ADDRESS = 1_000;

    private final Findings findings;
    private final Sources sources;
    private final Map<Node, Node> scalars = new IdentityHashMap<>();
    private final Map<Node, Node> trees = new IdentityHashMap<>();
    private final Set<Node> open = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Node, MissingValue> assumptions = new IdentityHashMap<>();

    /** The value in AWS for which the value that is being resolved has used a fallback, or null. */
    private MissingValue assumption;

    private int depth;
    private long characters;

    Variables(final Findings findings, final Function<Variables, Sources> sources) {
        this.findings = findings;
        this.sources = sources.apply(this);
    }

    Sources sources() {
        return sources;
    }

    /** Notes that the value which is being resolved uses a fallback in place of {@code value}. */
    void assume(final MissingValue value) {
        assumption = value;
    }

    /** Returns a value without any variable. */
    Node resolved(final Node written) {
        final Node value = outermost(written);
        return value.isMap() || value.isList()
                ? once(trees, value, written, this::withChildren).inPlaceOf(written)
                : value.inPlaceOf(written);
    }

    /**
     * Resolves a value, but not yet the values in it, which may refer to each other through it. The
     * result is the node of its source, since cycles are recognised by identity.
     */
    Node outermost(final Node written) {
        return written.isScalar() && written.text().contains("${")
                ? once(
                        scalars,
                        written,
                        written,
                        scalar -> valueOf(Expression.parse(scalar), scalar))
                : written;
    }

    private Node once(
            final Map<Node, Node> results,
            final Node node,
            final Node user,
            final UnaryOperator<Node> work) {
        if (!results.containsKey(node)) {
            if (!open.add(node)) {
                throw user.error("this value depends on itself through its variables");
            }
            final MissingValue outer = assumption;
            assumption = null;
            results.put(node, deeper(user, () -> work.apply(node)));
            if (assumption != null && node.isScalar()) {
                assumptions.put(node, assumption);
                findings.assume(node.position(), assumption);
            }
            assumption = outer;
            open.remove(node);
        }
        assumption = assumptions.getOrDefault(node, assumption);
        return results.get(node);
    }

    private Node deeper(final Node user, final Supplier<Node> work) {
        if (++depth > MAX_CHAIN) {
            throw user.error(
                    "variables refer to each other more than " + MAX_CHAIN + " levels deep");
        }
        final Node result = work.get();
        depth--;
        return result;
    }

    private Node withChildren(final Node tree) {
        if (tree.isList()) {
            return Node.list(tree.position(), tree.items().stream().map(this::resolved).toList());
        }
        final Map<String, Node> entries = new LinkedHashMap<>();
        tree.entries().forEach((key, value) -> entries.put(key, resolved(value)));
        final Node map = Node.map(tree.position(), entries);
        if (Nodes.isIntrinsic(map)) {
            // CloudFormation wants plain text where a name or the text of Fn::Sub is.
            final Node argument = entries.values().iterator().next();
            final Node first =
                    argument.isList() && !argument.items().isEmpty()
                            ? argument.items().get(0)
                            : argument;
            if (findings.formOf(first).isPresent()) {
                // Of these functions, only Fn::Sub leaves a secret as it is.
                final Node result =
                        findings.dependingOn(first.position(), findings.causesOf(first));
                return map.has("Fn::Sub") ? findings.withSecrets(result, map) : result;
            }
            if (findings.isUnknown(first)) {
                return first;
            }
        }
        return map;
    }

    private Node valueOf(final Expression expression, final Node user) {
        final List<Node> values = new ArrayList<>();
        final Set<MissingValue> causes = new LinkedHashSet<>();
        for (final Expression.Part part : expression.parts()) {
            final Node value = valueOf(part, user);
            values.add(value);
            count(findings.causesOf(value).size(), user);
            causes.addAll(findings.causesOf(value));
        }
        if (values.size() == 1) {
            return values.get(0);
        }
        if (!causes.isEmpty()) {
            final Node unknown = findings.dependingOn(user.position(), List.copyOf(causes));
            final boolean hasSecrets =
                    values.stream().anyMatch(one -> findings.formOf(one).isPresent())
                            && values.stream()
                                    .allMatch(one -> one.isScalar() || findings.isUnknown(one));
            return hasSecrets
                    ? findings.withSecrets(
                            unknown, Nodes.map(user.position(), "Fn::Join", List.of("", values)))
                    : unknown;
        }
        final StringBuilder text = new StringBuilder();
        for (final Node value : values) {
            text.append(textOf(value, user));
            count(value.text().length(), user);
        }
        return Node.text(user.position(), text.toString());
    }

    private void count(final int more, final Node user) {
        characters += more;
        if (characters > Node.MAX_CHARACTERS) {
            throw user.error(
                    "the variables expand to more than " + Node.MAX_CHARACTERS + " characters");
        }
    }

    private static String textOf(final Node value, final Node user) {
        if (!value.isScalar()) {
            throw user.error(
                    "a variable inside text must be text or a number, but this one is "
                            + (value.isAbsent() ? "null" : "a list or a map"));
        }
        return value.text();
    }

    private Node valueOf(final Expression.Part part, final Node user) {
        if (part instanceof final Expression.Constant constant) {
            return constant.value();
        }
        final List<Expression.Part> alternatives = ((Expression.Variable) part).alternatives();
        for (int i = 0; i < alternatives.size(); i++) {
            final boolean isLast = i == alternatives.size() - 1;
            final Expression.Part alternative = alternatives.get(i);
            final Node value = deeper(user, () -> valueOfAlternative(alternative, user, isLast));
            if (!value.isAbsent()) {
                return value;
            }
        }
        return Node.absent(user.position());
    }

    private Node valueOfAlternative(
            final Expression.Part part, final Node user, final boolean isLast) {
        if (!(part instanceof final Expression.Source source)) {
            final Node value = valueOf(part, user);
            return part instanceof Expression.Constant ? outermost(value) : value;
        }
        final Node argument = valueOf(source.argument(), user);
        final Node address = valueOf(source.address(), user);
        if (findings.isUnknown(argument) || findings.isUnknown(address)) {
            return findings.dependingOn(
                    user.position(),
                    findings.causesOf(findings.isUnknown(argument) ? argument : address));
        }
        if (textOf(argument, user).length() + textOf(address, user).length() > MAX_ADDRESS) {
            throw user.error("a variable's path has at most " + MAX_ADDRESS + " characters");
        }
        return sources.valueOf(
                new Sources.Lookup(
                        user,
                        source.name(),
                        textOf(argument, user),
                        textOf(address, user),
                        !isLast));
    }
}
