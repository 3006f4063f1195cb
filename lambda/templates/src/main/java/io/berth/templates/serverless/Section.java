package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** A map of a Serverless file that remembers which keys were read, to report all the others. */
final class Section {
    private final Node node;
    private final String path;
    private final Findings findings;
    private final Set<String> read = new HashSet<>();
    private final Map<String, Section> children = new LinkedHashMap<>();

    Section(final Node node, final String path, final Findings findings) {
        this.node = findings.needed(node);
        this.path = path;
        this.findings = findings;
    }

    Node node() {
        return node;
    }

    Position position() {
        return node.position();
    }

    /** Returns the section's name for the user, such as {@code functions.hello}. */
    String path() {
        return path;
    }

    String pathOf(final String key) {
        return path.isEmpty() ? key : path + '.' + key;
    }

    Set<String> keys() {
        return node.entries().keySet();
    }

    /** Returns a value for CloudFormation, which may be unknown or an intrinsic function. */
    Node get(final String key) {
        read.add(key);
        if (!keys().contains(key)) {
            findings.unknownKeys.noteAbsent(key);
        }
        return node.get(key);
    }

    /** Returns a value that decides what is translated. It is absent while it is unknown. */
    Node needed(final String key) {
        return findings.needed(get(key));
    }

    /** Returns a value that protects a route or a URL, which a fallback must not turn off. */
    Node protection(final String key) {
        final Node value = get(key);
        return keys().contains(key) && !value.isMap() ? findings.certain(value) : value;
    }

    /**
     * Returns the keys that match {@code names} and that nothing has read or needs, and reads them.
     */
    Node takeUnread(final Predicate<String> names) {
        final Map<String, Node> unread = new LinkedHashMap<>(node.entries());
        unread.keySet()
                .removeIf(
                        key ->
                                read.contains(key)
                                        || UnusedKeys.isHarmless(key)
                                        || !names.test(key));
        read.addAll(unread.keySet());
        return Node.map(position(), unread);
    }

    /** Returns the texts of a list, or a single text. */
    List<String> texts(final String key) {
        return Nodes.oneOrMany(needed(key)).stream()
                .map(findings::needed)
                .filter(item -> !item.isAbsent())
                .map(Node::text)
                .toList();
    }

    Section section(final String key) {
        return child(key, get(key));
    }

    /** Returns the settings of a key that may also be a switch or a short form, which has none. */
    Section settings(final String key) {
        final Node value = get(key);
        return child(key, value.isScalar() ? Node.absent(value.position()) : value);
    }

    /** Returns the section for a value that is not directly in this one, such as a list's item. */
    Section child(final String name, final Node value) {
        return children.computeIfAbsent(name, any -> new Section(value, pathOf(name), findings));
    }

    /** Reports a key whose loss stops a deployment, if it is set. */
    void refuse(final String key, final String reason) {
        if (!get(key).isAbsent()) {
            findings.refuse(get(key), pathOf(key), reason);
        }
    }

    /** Reports a key for a part that is plainly absent or closed, if it is set. */
    void omit(final String key, final String reason) {
        if (!get(key).isAbsent()) {
            findings.omit(get(key), pathOf(key), reason);
        }
    }

    /** Reports a key that the application does not need, if it is set. */
    void note(final String key, final String reason) {
        if (!get(key).isAbsent()) {
            findings.note(get(key), pathOf(key), reason);
        }
    }

    /** Like {@link #note}, for a key that other parts of the file may have used. */
    void noteIfUnread(final String key, final String reason) {
        if (!read.contains(key)) {
            note(key, reason);
        }
    }

    /** Reports a key that is not among the {@code known} ones either. */
    void refuseUnknown(final String key, final Set<String> known) {
        refuse(key, findings.unknownKeys.explain(key, read, known));
    }

    /** Reports the keys that nothing has read, here and in all sections below. */
    void reportUnread() {
        keys().stream()
                .filter(key -> !read.contains(key))
                .toList()
                .forEach(key -> UnusedKeys.report(this, key));
        children.values().forEach(Section::reportUnread);
    }
}
