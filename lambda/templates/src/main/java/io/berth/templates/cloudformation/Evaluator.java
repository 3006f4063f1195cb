package io.berth.templates.cloudformation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.document.Dialect;
import io.berth.document.Node;
import io.berth.manifest.SecretReference;
import io.berth.templates.AwsSecrets;
import io.berth.templates.MissingValue;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Evaluates intrinsic functions. It only notes what is missing, and asks the user for nothing. */
final class Evaluator {
    static final String TRANSFORM = "Fn::Transform";
    static final String INCLUDE = "AWS::Include";

    private static final String REF = "Ref";
    private static final String IF = "Fn::If";

    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]{0,255}+)}");
    private static final Pattern DYNAMIC = Pattern.compile("\\{\\{resolve:([^{}]++)}}");

    private final Stack stack;
    private final Node mappings;

    /**
     * Whether the current value becomes a part of a function's variable as it is, so that it may be
     * a secret.
     */
    private boolean allowsSecrets;

    Evaluator(final Stack stack, final Node mappings) {
        this.stack = stack;
        this.mappings = mappings;
    }

    static boolean isFunction(final Node node) {
        if (!node.isMap() || node.entries().size() != 1) {
            return false;
        }
        final String key = node.entries().keySet().iterator().next();
        return key.equals(REF) || key.startsWith("Fn::") && !key.startsWith("Fn::ForEach");
    }

    static List<Node> arguments(final Node list, final int min, final int max) {
        if (!list.isList() || list.items().size() < min || list.items().size() > max) {
            throw list.mustBe(
                    "a list of "
                            + (min == max ? min : min + " or " + max)
                            + (max == 1 ? " item" : " items"));
        }
        return list.items();
    }

    /** Evaluates a whole value. */
    Value evaluate(final Node node) {
        return allowingSecrets(false, () -> whole(node));
    }

    /**
     * Evaluates a function's variable, in which values that AWS stores become references to
     * secrets.
     */
    Value evaluateVariable(final Node node) {
        final Value value = allowingSecrets(true, () -> whole(node));
        // A reference stays unresolved if a secret is a part of its name.
        return value.isKnown() && value.textOrEmpty().contains("{{resolve:")
                ? evaluate(node)
                : value;
    }

    private Value whole(final Node node) {
        final Set<MissingValue> needs = new LinkedHashSet<>();
        return new Value(withDynamicReferences(evaluate(node, needs), needs), needs);
    }

    private <T> T allowingSecrets(final boolean allows, final Supplier<T> evaluation) {
        final boolean before = allowsSecrets;
        allowsSecrets = allows;
        try {
            return evaluation.get();
        } finally {
            allowsSecrets = before;
        }
    }

    /** Takes the branch of {@code Fn::If} and includes files, but leaves the inside unevaluated. */
    Value select(final Node node) {
        final Set<MissingValue> needs = new LinkedHashSet<>();
        return new Value(select(node, needs), needs);
    }

    private Node select(final Node node, final Set<MissingValue> needs) {
        if (node.has(TRANSFORM)) {
            return stack.budget().nested(node, () -> select(included(node, needs), needs));
        }
        if (!isFunction(node)) {
            return node;
        }
        if (node.has(IF)) {
            final List<Node> arguments = arguments(node.get(IF), 3, 3);
            final Conditions.Truth truth = stack.conditions().named(arguments.get(0));
            stack.budget().spend(node, truth.missing().size());
            needs.addAll(truth.missing());
            return truth.isKnown()
                    ? select(arguments.get(truth.holds() ? 1 : 2), needs).inPlaceOf(node)
                    : placeholder(node, truth.missing());
        }
        final boolean isNoValue =
                node.get(REF).isScalar() && node.get(REF).text().equals("AWS::NoValue");
        return isNoValue ? Node.absent(node.position()).inPlaceOf(node) : node;
    }

    private Node included(final Node node, final Set<MissingValue> needs) {
        final Node transform = node.get(TRANSFORM);
        final String macro = transform.get("Name").text();
        if (!macro.equals(INCLUDE)) {
            throw Stack.macroError(transform, macro);
        }
        final Value location = evaluate(transform.get("Parameters").get("Location"));
        needs.addAll(location.missing());
        final Node content =
                location.isKnown()
                        ? stack.files().include(location.node(), needs)
                        : Node.absent(node.position());
        if (node.entries().size() == 1 && !content.isAbsent()) {
            return content;
        }
        final Map<String, Node> entries = new LinkedHashMap<>(node.entries());
        entries.remove(TRANSFORM);
        entries.putAll(content.entries());
        stack.budget().spend(node, entries.size());
        return Node.map(node.position(), entries).inPlaceOf(node);
    }

    private static Node placeholder(final Node at, final Set<MissingValue> missing) {
        return Node.text(at.position(), '<' + missing.iterator().next().name() + '>').inPlaceOf(at);
    }

    private Node evaluate(final Node node, final Set<MissingValue> needs) {
        return stack.budget()
                .nested(node, () -> evaluateSelected(select(node, needs), needs).inPlaceOf(node));
    }

    private Node evaluateSelected(final Node node, final Set<MissingValue> needs) {
        if (isFunction(node)) {
            final Map.Entry<String, Node> call = node.entries().entrySet().iterator().next();
            return call(call.getKey(), call.getValue(), needs);
        }
        if (node.isList()) {
            return Node.list(
                    node.position(),
                    node.items().stream()
                            .map(item -> evaluate(item, needs))
                            .filter(item -> !item.isAbsent())
                            .toList());
        }
        if (node.isMap()) {
            final Map<String, Node> entries = new LinkedHashMap<>();
            node.entries().forEach((key, value) -> entries.put(key, evaluate(value, needs)));
            entries.values().removeIf(Node::isAbsent);
            return Node.map(node.position(), entries);
        }
        stack.budget().spendOn(node, node.text(""));
        return node;
    }

    private Node call(final String function, final Node written, final Set<MissingValue> needs) {
        if (function.equals("Fn::Sub")) {
            return substitute(written, needs);
        }
        final Set<MissingValue> lacking = new LinkedHashSet<>();
        final Node argument =
                allowingSecrets(
                        allowsSecrets && function.equals("Fn::Join"),
                        () -> evaluate(written, lacking));
        needs.addAll(lacking);
        final boolean isJoinable =
                function.equals("Fn::Join")
                        && argument.isList()
                        && argument.items().stream().anyMatch(Node::isList);
        if (!lacking.isEmpty() && !isJoinable) {
            return placeholder(written, lacking);
        }
        // A parameter's or a mapping's value is evaluated too, so that its size is counted.
        return switch (function) {
            case REF -> evaluate(reference(written, argument.text(), needs), needs);
            case "Fn::GetAtt" -> stack.references().value(written, attribute(argument), needs);
            case "Fn::Join" -> join(argument);
            case "Fn::Select" -> item(argument);
            case "Fn::Split" -> split(argument);
            case "Fn::FindInMap" -> evaluate(findInMap(argument, written), needs);
            case "Fn::Base64" ->
                    text(
                            written,
                            Base64.getEncoder().encodeToString(argument.text().getBytes(UTF_8)));
            case "Fn::ToJsonString" -> text(written, argument.toString());
            case "Fn::Length" ->
                    Node.literal(written.position(), String.valueOf(argument.items().size()));
            case "Fn::ImportValue" ->
                    stack.parameters()
                            .ask(
                                    written,
                                    argument.text(),
                                    "a value that another stack exports",
                                    needs);
            case "Fn::GetAZs" ->
                    split(
                            stack.parameters()
                                    .ask(
                                            written,
                                            "AvailabilityZones",
                                            "zones, separated by commas",
                                            needs),
                            ",");
            default -> throw written.error("Berth cannot evaluate the function " + function);
        };
    }

    private Node reference(final Node at, final String name, final Set<MissingValue> needs) {
        final Optional<Node> form =
                allowsSecrets ? stack.parameters().withSecrets(name) : Optional.empty();
        return form.isPresent()
                ? evaluate(form.get(), needs)
                : stack.references().value(at, name, needs);
    }

    private Node text(final Node at, final String text) {
        stack.budget().spendOn(at, text);
        return Node.text(at.position(), text);
    }

    private static String attribute(final Node argument) {
        return argument.isScalar()
                ? argument.text()
                : arguments(argument, 2, 3).stream()
                        .map(Node::text)
                        .collect(Collectors.joining("."));
    }

    private Node join(final Node argument) {
        final List<Node> arguments = arguments(argument, 2, 2);
        final String separator = arguments.get(0).text();
        final List<String> parts = arguments.get(1).items().stream().map(Node::text).toList();
        parts.forEach(part -> stack.budget().spendOn(argument, separator));
        return text(argument, String.join(separator, parts));
    }

    private static Node item(final Node argument) {
        final List<Node> arguments = arguments(argument, 2, 2);
        final int index = arguments.get(0).integer();
        final List<Node> items = arguments.get(1).items();
        if (index < 0 || index >= items.size()) {
            throw argument.error(
                    "Fn::Select has the index %s, but a list of %s".formatted(index, items.size()));
        }
        return items.get(index);
    }

    private Node split(final Node argument) {
        final List<Node> arguments = arguments(argument, 2, 2);
        if (arguments.get(0).text().isEmpty()) {
            throw argument.error("the delimiter of Fn::Split must not be empty");
        }
        return split(arguments.get(1), arguments.get(0).text());
    }

    private Node split(final Node source, final String delimiter) {
        return Node.list(
                source.position(),
                Arrays.stream(source.text().split(Pattern.quote(delimiter), Node.MAX_VALUES + 1))
                        .map(part -> text(source, part))
                        .toList());
    }

    private Node findInMap(final Node argument, final Node written) {
        final List<Node> keys = arguments(argument, 3, 4);
        Node found = mappings;
        for (final Node key : keys.subList(0, 3)) {
            final String name = Dialect.CLOUDFORMATION.keyOf(found, key);
            if (!found.has(name)) {
                if (keys.size() == 4) {
                    return keys.get(3).get("DefaultValue");
                }
                throw written.error(
                        "Fn::FindInMap finds no key '%s' in Mappings".formatted(key.text()));
            }
            found = found.get(name);
        }
        return found;
    }

    private Node substitute(final Node written, final Set<MissingValue> needs) {
        final List<Node> arguments = written.isList() ? arguments(written, 1, 2) : List.of(written);
        final Node variables =
                arguments.size() == 2 ? arguments.get(1) : Node.absent(written.position());
        return replace(
                evaluate(arguments.get(0), needs),
                VARIABLE,
                variable -> {
                    final String name = variable.strip();
                    if (name.startsWith("!")) {
                        return "${" + variable.replaceFirst("!", "") + '}';
                    }
                    if (name.startsWith("stageVariables.")) {
                        return "${" + name + '}';
                    }
                    final Node value =
                            variables.has(name)
                                    ? evaluate(variables.get(name), needs)
                                    : reference(written, name, needs);
                    if (value.isList() || value.isMap()) {
                        throw written.error(
                                "${" + name + "} must be text: use Fn::Join for a list");
                    }
                    return value.text("");
                });
    }

    /** Resolves or asks for each {@code {{resolve:…}}}, once its own parts are known. */
    private Node withDynamicReferences(final Node node, final Set<MissingValue> needs) {
        if (!node.isScalar() || !needs.isEmpty() || !node.text().contains("{{resolve:")) {
            return node;
        }
        return replace(node, DYNAMIC, name -> dynamic(node, name, needs));
    }

    private String dynamic(final Node at, final String name, final Set<MissingValue> needs) {
        final Optional<SecretReference> secret =
                allowsSecrets && stack.parameters().given(name) == null
                        ? AwsSecrets.ofDynamic(name)
                        : Optional.empty();
        return secret.isPresent()
                ? secret.get().toString()
                : stack.parameters().ask(at, name, "a value that is stored in AWS", needs).text();
    }

    private Node replace(
            final Node source, final Pattern pattern, final UnaryOperator<String> replacement) {
        final String replaced =
                pattern.matcher(source.text())
                        .replaceAll(
                                match -> {
                                    final String value = replacement.apply(match.group(1));
                                    stack.budget().spendOn(source, value);
                                    return Matcher.quoteReplacement(value);
                                });
        return Node.text(source.position(), replaced).inPlaceOf(source);
    }
}
