package io.berth.templates.cloudformation;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.berth.document.Dialect;
import io.berth.document.Node;
import io.berth.templates.AwsSecrets;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The template's parameters, and the other values that the user gives by name. */
final class Parameters {

    private static final int MAX_PATTERN = 1_024;

    private final Node declared;
    private final Map<String, String> given;
    private final Map<String, Value> values = new HashMap<>();
    private final Set<String> used = new HashSet<>();

    Parameters(final Node declared, final Map<String, String> given) {
        this.declared = declared;
        this.given = given;
        declared.entries()
                .forEach(
                        (name, declaration) -> {
                            if (given.containsKey(name) && !isStored(declaration)) {
                                check(name, declaration);
                            }
                        });
    }

    boolean declares(final String name) {
        return declared.has(name);
    }

    /** Returns the value that the user has given, or null. */
    String given(final String name) {
        used.add(name);
        return given.get(name);
    }

    /** Returns the given value, or else a placeholder, and then adds to {@code needs}. */
    Node ask(
            final Node at,
            final String name,
            final String description,
            final Set<MissingValue> needs) {
        final String value = given(name);
        if (value == null) {
            needs.add(new MissingValue(at.position(), name, description));
        }
        return Node.text(at.position(), value == null ? '<' + name + '>' : value);
    }

    /** Returns the value of a declared parameter. */
    Node value(final String name, final Set<MissingValue> needs) {
        final Value value =
                values.computeIfAbsent(
                        name,
                        unused -> {
                            final Set<MissingValue> missing = new HashSet<>();
                            return new Value(lookUp(name, missing), missing);
                        });
        needs.addAll(value.missing());
        return value.node();
    }

    /**
     * Returns the unevaluated form with secrets that replaces a parameter in a function's variable.
     */
    Optional<Node> withSecrets(final String name) {
        if (!declares(name) || given.containsKey(name)) {
            return Optional.empty();
        }
        final Node declaration = declared.get(name);
        final Node preset = declaration.get("Default");
        if (isStored(declaration) && !isList(declaration) && preset.isScalar()) {
            return AwsSecrets.ofParameter(preset.text())
                    .map(secret -> Node.text(preset.position(), secret.toString()));
        }
        return Optional.of(declaration.get(StackReader.IN_VARIABLE))
                .filter(form -> !form.isAbsent());
    }

    private Node lookUp(final String name, final Set<MissingValue> needs) {
        final Node declaration = declared.get(name);
        final Node preset = declaration.get("Default");
        final String text = given(name);
        if (text == null && (preset.isAbsent() || isStored(declaration))) {
            return ask(declaration, name, describe(declaration), needs);
        }
        final Node value = text == null ? preset : asAllowed(declaration, text);
        if (!isList(declaration) || value.isList()) {
            return value;
        }
        return Node.list(
                value.position(),
                split(value.text()).stream()
                        .map(one -> asAllowed(declaration, one).at(value.position()))
                        .toList());
    }

    /**
     * With {@code AllowedValues: [yes, no]}, a given {@code yes} means what it means there: true.
     */
    private static Node asAllowed(final Node declaration, final String text) {
        final List<Node> allowed = declaration.get("AllowedValues").items();
        final String unquoted = Dialect.CLOUDFORMATION.read(declaration.position(), text).text();
        return allowed.stream()
                .filter(one -> one.text("").equals(one.isLiteral() ? unquoted : text))
                .findFirst()
                .orElse(Node.text(declaration.position(), text));
    }

    private static String describe(final Node declaration) {
        if (isStored(declaration)) {
            return "the value, not the name, of the Systems Manager parameter "
                    + declaration.get("Default").text("that the template expects");
        }
        final String description = declaration.get("Description").text("").strip();
        return description.isEmpty()
                ? "a parameter without a default"
                : description.replaceAll("\\s+", " ");
    }

    private static boolean isStored(final Node declaration) {
        return declaration.get("Type").text("").startsWith(StackReader.STORED_PARAMETER);
    }

    private static boolean isList(final Node declaration) {
        return declaration.get("Type").text("").contains("List");
    }

    private static List<String> split(final String text) {
        return Arrays.stream(text.split(",", -1)).map(String::strip).toList();
    }

    /** The messages omit the value, which may be a secret. */
    private void check(final String name, final Node declaration) {
        final List<String> allowed =
                declaration.get("AllowedValues").items().stream().map(Node::text).toList();
        final String subject = "the parameter " + name + " must ";
        final String whole = given.get(name);
        for (final String value : isList(declaration) ? split(whole) : List.of(whole)) {
            if (!allowed.isEmpty() && !allowed.contains(asAllowed(declaration, value).text())) {
                throw declaration.error(subject + "be one of " + String.join(", ", allowed));
            }
            final String pattern = declaration.get("AllowedPattern").text("");
            if (!matches(pattern, value)) {
                throw declaration.error(subject + "match " + pattern);
            }
            checkRange(subject + "have a length of", value.length(), declaration, "Length");
            if (declaration.get("Type").text("").contains("Number")) {
                checkRange(
                        subject + "be", number(subject, value, declaration), declaration, "Value");
            }
        }
    }

    private static double number(final String subject, final String text, final Node at) {
        if (!text.strip().matches("[-+]?\\d+(\\.\\d+)?")) {
            throw at.error(subject + "be a number");
        }
        return Double.parseDouble(text);
    }

    private static void checkRange(
            final String subject, final double value, final Node declaration, final String what) {
        final Node min = declaration.get("Min" + what);
        final Node max = declaration.get("Max" + what);
        if (!min.isAbsent() && value < number("the minimum must ", min.text(), min)) {
            throw min.error(subject + " at least " + min.text());
        }
        if (!max.isAbsent() && value > number("the maximum must ", max.text(), max)) {
            throw max.error(subject + " at most " + max.text());
        }
    }

    /** RE2 takes linear time. A pattern that it lacks the syntax for is not checked. */
    private static boolean matches(final String pattern, final String value) {
        if (pattern.isEmpty()
                || pattern.length() > MAX_PATTERN
                || Pattern.matches("(?s).*\\{\\d.*\\)\\{\\d.*", pattern)) {
            return true;
        }
        try {
            return Pattern.matches(pattern, value);
        } catch (final PatternSyntaxException ex) {
            return true;
        }
    }

    /** Reports the given values that nothing has needed. An unknown name is probably mistyped. */
    List<Omission> unused() {
        final List<Omission> unused = new ArrayList<>();
        for (final String name : new TreeSet<>(given.keySet())) {
            if (!used.contains(name)) {
                unused.add(
                        new Omission(
                                declared.get(name).position(),
                                "parameter " + name,
                                declares(name)
                                        ? "nothing that is deployed uses it"
                                        : "the template has no use for a value with this name: check its spelling",
                                !declares(name),
                                !declares(name)));
            }
        }
        return unused;
    }
}
