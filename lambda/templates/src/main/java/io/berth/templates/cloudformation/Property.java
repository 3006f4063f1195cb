package io.berth.templates.cloudformation;

import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.manifest.SecretReference;
import io.berth.templates.MissingValue;
import io.berth.templates.Omission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A part of the template that remembers whether it was used. It is evaluated only on demand.
 *
 * <p>In the end, {@link #report} lists every part that no reader has used, and asks for the missing
 * values of those that were used and are not inside something that is left out.
 */
final class Property {
    private final Stack stack;
    private final Property parent;
    private final String path;
    private final String key;
    private final Node written;
    private final Map<String, Property> children = new LinkedHashMap<>();
    private final Set<MissingValue> needs = new LinkedHashSet<>();
    private final Set<Omission> omissions = new LinkedHashSet<>();
    private Property content;
    private Value opened;
    private boolean isUsed;
    private boolean isLeftOut;
    private String whyLeftOut;

    /** Creates a root, whose {@code path} begins the subjects of its omissions. */
    Property(final Stack stack, final String path, final Node written) {
        this(stack, null, path, path, written);
    }

    private Property(
            final Stack stack,
            final Property parent,
            final String path,
            final String key,
            final Node written) {
        stack.budget().spendOn(written, path);
        this.stack = stack;
        this.parent = parent;
        this.path = path;
        this.key = key;
        this.written = written;
    }

    Position position() {
        return written.position();
    }

    String key() {
        return key;
    }

    /** Returns the value with its {@code Fn::If} decided, but otherwise unevaluated. */
    Node selected() {
        return stack.evaluator().select(written).node();
    }

    /** Returns whether there is a value other than an empty list or map. */
    boolean isPresent() {
        final Value value = stack.evaluator().select(written);
        final Node node = value.node();
        return !value.isKnown()
                || node.isScalar()
                || (node.isList() ? !node.items().isEmpty() : !node.entries().isEmpty());
    }

    boolean has(final String name) {
        return get(name).isPresent();
    }

    /** Returns whether this is a map with keys of its own, rather than a function's call. */
    boolean isMap() {
        final Node node = selected();
        return node.isMap() && !Evaluator.isFunction(node);
    }

    /** Returns whether the keys or items are not known until the user gives a value. */
    boolean isUndecided() {
        open();
        return !opened.isKnown();
    }

    private Node open() {
        if (opened == null) {
            final Value selected = stack.evaluator().select(written);
            opened =
                    Evaluator.isFunction(selected.node())
                            ? stack.evaluator().evaluate(written)
                            : selected;
            needs.addAll(opened.missing());
        }
        return opened.isKnown() || !opened.node().isScalar()
                ? opened.node()
                : Node.absent(position());
    }

    Property get(final String name) {
        final Node node = open().get(name);
        if (node.isAbsent()) {
            stack.unknownKeys().noteAbsent(name);
        }
        final String inner = name.equals("Properties") ? path : path + '.' + name;
        return children.computeIfAbsent(
                name, unused -> new Property(stack, this, inner, name, node));
    }

    /** Returns a key's value as CloudFormation spells it, or else as OpenAPI does. */
    Property either(final String name) {
        return get(has(name) ? name : Character.toLowerCase(name.charAt(0)) + name.substring(1));
    }

    /** Returns the words in the unevaluated value, among which are the IDs that it refers to. */
    List<String> words() {
        return List.of(json().split("[^\\w-]+"));
    }

    /** Returns the unevaluated value as JSON. */
    String json() {
        final String text = selected().toString();
        stack.budget().spendOn(written, text);
        return text;
    }

    /** Returns the values of a map, without those that are absent. */
    List<Property> entries() {
        return open().entries().keySet().stream()
                .map(this::get)
                .filter(one -> !one.selected().isAbsent())
                .toList();
    }

    /** Returns the items of a list. A single scalar counts as a list of one. */
    List<Property> items() {
        final Node node = open();
        if (node.isScalar()) {
            return List.of(this);
        }
        final List<Property> items = new ArrayList<>();
        for (int i = 0; i < node.items().size(); i++) {
            final Node item = node.items().get(i);
            items.add(
                    children.computeIfAbsent(
                            "[" + i + "]",
                            index -> new Property(stack, this, path + index, key, item)));
        }
        items.removeIf(one -> one.selected().isAbsent());
        return items;
    }

    /** Evaluates the value without using it. */
    Value peek() {
        return stack.evaluator().evaluate(written);
    }

    /** Uses the value, which may have placeholders. */
    Value use() {
        return use(peek());
    }

    private Value use(final Value value) {
        ask(value.missing());
        isUsed = true;
        return new Value(stack.rewritten(value.node()), value.missing());
    }

    /** Uses the value, and returns an absent node in its place if it is not known. */
    Node known() {
        final Value value = use();
        return value.isKnown() ? value.node() : Node.absent(position());
    }

    String text() {
        return use().node().text();
    }

    String text(final String ifAbsent) {
        return use().node().text(ifAbsent);
    }

    /** Returns the known items of a list. */
    List<String> texts() {
        return items().stream()
                .map(Property::known)
                .filter(one -> !one.isAbsent())
                .map(Node::text)
                .toList();
    }

    /** Returns a map of texts. */
    Map<String, String> textsByKey() {
        return textsByKey(Property::peek);
    }

    /** Returns a function's variables, which may refer to secrets. */
    Map<String, String> variables() {
        return textsByKey(
                entry ->
                        SecretReference.isAllowedIn(entry.key)
                                ? stack.evaluator().evaluateVariable(entry.written)
                                : entry.peek());
    }

    private Map<String, String> textsByKey(final Function<Property, Value> evaluation) {
        final Map<String, String> texts = new LinkedHashMap<>();
        for (final Property entry : entries()) {
            final Node value = entry.use(evaluation.apply(entry)).node();
            if (!value.isAbsent()) {
                texts.put(entry.key, value.text());
            }
        }
        return texts;
    }

    boolean bool(final boolean ifAbsent) {
        return known().bool(ifAbsent);
    }

    int integer(final int ifAbsent, final int min, final int max) {
        final Node node = known();
        if (!node.isAbsent() && (node.integer() < min || node.integer() > max)) {
            throw node.mustBe("from " + min + " to " + max);
        }
        return node.integer(ifAbsent);
    }

    /**
     * Returns one of the {@code choices}, which may be written in any case. The first is the
     * default.
     */
    String oneOf(final String... choices) {
        final Node node = known();
        return Arrays.stream(choices)
                .filter(node.text(choices[0]).strip()::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> node.mustBe("one of " + String.join(", ", choices)));
    }

    /** Uses the resource that this refers to, by a function or by its logical ID. Null if none. */
    Resource resource() {
        final Value value = stack.evaluator().select(written);
        ask(value.missing());
        isUsed = true;
        final String name = nameIn(value.node());
        return name == null ? null : stack.ownerOf(name);
    }

    /** Returns the {@code ID} or {@code ID.ATTRIBUTE} that a node consists of, or null. */
    static String nameIn(final Node node) {
        if (!Evaluator.isFunction(node)) {
            return node.isScalar() ? node.text() : null;
        }
        final Node argument = node.entries().values().iterator().next();
        if (node.has("Fn::GetAtt") && argument.isList()) {
            return argument.items().stream()
                    .map(one -> one.isScalar() ? one.text() : "")
                    .collect(Collectors.joining("."));
        }
        if (!argument.isScalar() || node.has("Fn::ImportValue")) {
            return null;
        }
        return argument.text().replaceFirst("^\\$\\{(.*)}$", "$1");
    }

    /** Uses this as the location of a file, and returns the file's content. */
    Property asFile(final Node location) {
        isUsed = true;
        final Node transform =
                Node.map(
                        position(),
                        Map.of(
                                "Name",
                                Node.text(position(), Evaluator.INCLUDE),
                                "Parameters",
                                Node.map(position(), Map.of("Location", location))));
        content =
                new Property(
                        stack,
                        parent,
                        path,
                        key,
                        Node.map(position(), Map.of(Evaluator.TRANSFORM, transform)));
        return content;
    }

    /** Marks the value as understood, without evaluating it. */
    void accept() {
        isUsed = true;
    }

    void ask(final Set<MissingValue> missing) {
        needs.addAll(missing);
    }

    /** Asks for a value that stands in for this one, and returns it or a placeholder. */
    Value askInstead(final String name, final String description) {
        final Set<MissingValue> missing = new LinkedHashSet<>();
        final Node node = stack.parameters().ask(written, name, description, missing);
        ask(missing);
        isUsed = true;
        return new Value(node, missing);
    }

    /** Reports that this is deployed, but not as written. */
    void note(final String reason, final boolean matters) {
        omissions.add(new Omission(position(), subject(), reason, matters));
    }

    private String subject() {
        return written.has("Type") && written.get("Type").isScalar()
                ? path + " (" + written.get("Type").text() + ")"
                : path;
    }

    /** Leaves this out, which {@link Omission#stops stops} a deployment. */
    void refuse(final String reason) {
        leaveOut(Omission.stopping(position(), subject(), reason));
    }

    /** Reports that this is left out, with everything in it. The first reason counts. */
    void leaveOut(final String reason, final boolean matters) {
        leaveOut(new Omission(position(), subject(), reason, matters));
    }

    void leaveOut(final Reasons.Reason reason) {
        leaveOut(
                new Omission(
                        position(), subject(), reason.text(), reason.matters(), reason.stops()));
    }

    private void leaveOut(final Omission omission) {
        if (!isLeftOut) {
            omissions.add(omission);
            isLeftOut = true;
            whyLeftOut = omission.reason();
        }
    }

    boolean isLeftOut() {
        return isLeftOut;
    }

    Optional<String> whyLeftOut() {
        return Optional.ofNullable(whyLeftOut);
    }

    /** Leaves out the keys that are present, for the reasons in {@link Reasons}. */
    void ignore(final String... names) {
        for (final String name : names) {
            if (has(name)) {
                get(name).leaveOutAsUnused();
            }
        }
    }

    private void leaveOutAsUnused() {
        leaveOut(
                Reasons.ofProperty(
                        this,
                        parent == null ? Set.of() : parent.children.keySet(),
                        stack.unknownKeys()));
    }

    /** Returns the parts that have been neither used nor left out. */
    List<Property> unused() {
        if (content != null && !isLeftOut) {
            return content.unused();
        }
        if (isUsed || isLeftOut || !isPresent()) {
            return List.of();
        }
        if (opened == null || opened.isKnown() && opened.node().isScalar()) {
            return List.of(this);
        }
        return (open().isList() ? items() : entries())
                .stream().flatMap(one -> one.unused().stream()).toList();
    }

    /** Returns a key of this map that is unused and that Berth has never heard of, or null. */
    String unknownKey() {
        return entries().stream()
                .filter(one -> one.unused().contains(one) && !Reasons.knows(one.key))
                .map(Property::key)
                .findFirst()
                .orElse(null);
    }

    DocumentException error(final String cause) {
        return written.error(cause);
    }

    /** Runs a constructor that checks its values, and gives its complaint this line. */
    <T> T checked(final Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (final IllegalArgumentException ex) {
            throw error(ex.getMessage());
        }
    }

    void report(final List<Omission> allOmissions, final Set<MissingValue> allNeeds) {
        unused().forEach(Property::leaveOutAsUnused);
        collect(allOmissions, allNeeds);
    }

    /** Returns the values that its used parts lack. */
    Set<MissingValue> missing() {
        final Set<MissingValue> missing = new LinkedHashSet<>();
        collect(new ArrayList<>(), missing);
        return missing;
    }

    private void collect(final List<Omission> allOmissions, final Set<MissingValue> allNeeds) {
        final Set<MissingValue> wanted = isLeftOut ? new HashSet<>() : allNeeds;
        allOmissions.addAll(omissions);
        wanted.addAll(needs);
        children.values().forEach(child -> child.collect(allOmissions, wanted));
        if (content != null) {
            content.collect(allOmissions, wanted);
        }
    }
}
