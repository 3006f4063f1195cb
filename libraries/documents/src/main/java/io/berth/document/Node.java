package io.berth.document;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * An immutable value of a file: a map, a list, a scalar, or nothing. A value in a map has the line
 * of its key. The accessors throw {@link DocumentException} if the value has another type.
 *
 * <p>Trees may share nodes. The factories refuse a tree that would exceed the limits if it were
 * written out, so code that builds trees from trees needs no size limit of its own.
 */
public final class Node {
    public static final int MAX_DEPTH = 100;
    public static final int MAX_VALUES = 500_000;
    public static final int MAX_CHARACTERS = 8_000_000;

    private static final int MAX_QUOTED = 60;
    private static final Pattern NUMBER =
            Pattern.compile("-?(?:0|[1-9]\\d{0,30})(?:\\.\\d{1,30})?(?:e[-+]\\d{1,3})?");

    private enum Kind {
        ABSENT,
        TEXT,
        LITERAL,
        LIST,
        MAP
    }

    /** How large a value is when it is written out. */
    private record Size(int depth, long values, long characters) {}

    private final Position position;
    private final String name;
    private final Kind kind;
    private final String text;
    private final List<Node> items;
    private final Map<String, Node> entries;
    private final Size size;

    private Node(
            final Position position,
            final Kind kind,
            final String text,
            final List<Node> items,
            final Map<String, Node> entries) {
        this.position = position;
        this.name = null;
        this.kind = kind;
        this.text = text;
        this.items = items;
        this.entries = entries;
        this.size = measure(kind == Kind.MAP ? entries.values() : items);
    }

    private Node(final Node other, final Position position, final String name) {
        this.position = position;
        this.name = name;
        this.kind = other.kind;
        this.text = other.text;
        this.items = other.items;
        this.entries = other.entries;
        this.size = other.size;
    }

    private Size measure(final Collection<Node> children) {
        int depth = 0;
        long values = 1;
        long characters = text.length();
        for (final Node child : children) {
            depth = Math.max(depth, child.size.depth + 1);
            values += child.size.values;
            characters += child.size.characters + (kind == Kind.MAP ? child.name.length() : 0);
        }
        checkSize(position, depth, values, characters);
        return new Size(depth, values, characters);
    }

    /** Also lets a parser stop as soon as it passes a limit. */
    static void checkSize(
            final Position position, final int depth, final long values, final long characters) {
        if (values > MAX_VALUES || characters > MAX_CHARACTERS) {
            throw new DocumentException(
                    position,
                    "this has more than %s values or %s characters, counting any aliases and references in full"
                            .formatted(MAX_VALUES, MAX_CHARACTERS));
        }

        if (depth > MAX_DEPTH) {
            throw new DocumentException(
                    position, "values are nested more than " + MAX_DEPTH + " levels deep");
        }
    }

    /** Returns the node for {@code null} and for a key that a map lacks. */
    public static Node absent(final Position position) {
        return new Node(position, Kind.ABSENT, "", List.of(), Map.of());
    }

    public static Node text(final Position position, final String text) {
        return new Node(position, Kind.TEXT, text, List.of(), Map.of());
    }

    /** Returns an unquoted scalar, which is a number or a boolean if it looks like one. */
    public static Node literal(final Position position, final String text) {
        final boolean isLiteral =
                NUMBER.matcher(text).matches()
                        || text.equalsIgnoreCase("true")
                        || text.equalsIgnoreCase("false");
        return isLiteral
                ? new Node(
                        position, Kind.LITERAL, text.toLowerCase(Locale.ROOT), List.of(), Map.of())
                : text(position, text);
    }

    public static Node list(final Position position, final List<Node> items) {
        return new Node(position, Kind.LIST, "", List.copyOf(items), Map.of());
    }

    /** Returns a map that keeps the order of {@code entries}. */
    public static Node map(final Position position, final Map<String, Node> entries) {
        final Map<String, Node> named = new LinkedHashMap<>();
        entries.forEach((key, value) -> named.put(key, new Node(value, value.position, key)));
        return new Node(position, Kind.MAP, "", List.of(), Collections.unmodifiableMap(named));
    }

    public Position position() {
        return position;
    }

    /** Returns the same value at another line. */
    public Node at(final Position other) {
        return new Node(this, other, name);
    }

    /** Returns this value with the line and the key of the node that it replaces. */
    public Node inPlaceOf(final Node other) {
        return new Node(this, other.position, other.name);
    }

    public boolean isAbsent() {
        return kind == Kind.ABSENT;
    }

    public boolean isScalar() {
        return kind == Kind.TEXT || kind == Kind.LITERAL;
    }

    /** Returns whether this is an unquoted number or boolean. */
    public boolean isLiteral() {
        return kind == Kind.LITERAL;
    }

    public boolean isList() {
        return kind == Kind.LIST;
    }

    public boolean isMap() {
        return kind == Kind.MAP;
    }

    /** Returns any scalar. Booleans are in lower case. */
    public String text() {
        if (!isScalar()) {
            throw mustBe("text");
        }
        return text;
    }

    public String text(final String ifAbsent) {
        return isAbsent() ? ifAbsent : text();
    }

    /** Returns a whole number, which may be quoted. */
    public int integer() {
        if (!text.strip().matches("[-+]?\\d{1,9}(?:\\.0+)?")) {
            throw mustBe("a whole number");
        }
        return new BigDecimal(text.strip()).intValue();
    }

    public int integer(final int ifAbsent) {
        return isAbsent() ? ifAbsent : integer();
    }

    /** Returns a boolean, which may be quoted or one of YAML 1.1's words such as {@code yes}. */
    public boolean bool() {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw mustBe("true or false");
        };
    }

    public boolean bool(final boolean ifAbsent) {
        return isAbsent() ? ifAbsent : bool();
    }

    /** Returns a list's items, or none if the value is absent. */
    public List<Node> items() {
        if (!isList() && !isAbsent()) {
            throw mustBe("a list");
        }
        return items;
    }

    /** Returns a map's entries in the order of the file, or none if the value is absent. */
    public Map<String, Node> entries() {
        if (!isMap() && !isAbsent()) {
            throw mustBe("a map of keys and values");
        }
        return entries;
    }

    /** Returns whether this is a map with a value for {@code key}. It never throws. */
    public boolean has(final String key) {
        return entries.containsKey(key) && !entries.get(key).isAbsent();
    }

    /** Returns the value of a key, or an absent node with this map's line. */
    public Node get(final String key) {
        final Node value = entries().get(key);
        return value == null ? new Node(absent(position), position, key) : value;
    }

    /** Returns a copy of this map in which {@code key} has another value. */
    public Node with(final String key, final Node value) {
        final Map<String, Node> changed = new LinkedHashMap<>(entries());
        changed.put(key, value);
        return map(position, changed).inPlaceOf(this);
    }

    /** Returns an exception with this value's line. */
    public DocumentException error(final String cause) {
        return new DocumentException(position, cause);
    }

    /** Returns the exception for a wrong value. {@code expected} is such as "a list". */
    public DocumentException mustBe(final String expected) {
        final String subject = name == null ? "this value" : name;
        return error(
                isAbsent()
                        ? subject + " is missing: it must be " + expected
                        : subject + " must be " + expected + ", not " + describe());
    }

    private String describe() {
        if (!isScalar()) {
            return isList() ? "a list" : "a map";
        }
        return "'"
                + (text.length() > MAX_QUOTED ? text.substring(0, MAX_QUOTED) + "…" : text)
                + (text.indexOf('\u00A0') < 0
                        ? "'"
                        : "', which has a no-break space (U+00A0): use a plain space");
    }

    public JsonNode toJson() {
        final JsonNodeFactory factory = JsonNodeFactory.instance;
        if (isMap()) {
            final ObjectNode json = factory.objectNode();
            entries.forEach((key, value) -> json.set(key, value.toJson()));
            return json;
        }
        if (isList()) {
            final ArrayNode json = factory.arrayNode();
            items.forEach(item -> json.add(item.toJson()));
            return json;
        }
        if (isLiteral()) {
            return NUMBER.matcher(text).matches()
                    ? new DecimalNode(new BigDecimal(text))
                    : factory.booleanNode(bool());
        }
        return isAbsent() ? factory.nullNode() : factory.textNode(text);
    }

    /** Returns the value as JSON. */
    @Override
    public String toString() {
        return toJson().toString();
    }
}
