package io.berth.document;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.Parser;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Builds a tree from the events of YAML text. An alias shares the node of its anchor. */
final class YamlTree {
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final String MERGE = "<<";

    /**
     * In the indentation or after a key, where text that is copied from a web page often has one.
     */
    private static final Pattern NO_BREAK_SPACE =
            Pattern.compile("[ -]*+(?:[^\\s#\\u00A0]*:)?\\u00A0");

    private final Path file;
    private final Dialect dialect;
    private final Parser parser;
    private final Map<String, Node> anchors = new HashMap<>();
    private long values;
    private long mergedEntries;

    private YamlTree(final Path file, final String text, final Dialect dialect) {
        // With a smaller buffer, the time for a long scalar is quadratic.
        final LoadSettings settings =
                LoadSettings.builder()
                        .setBufferSize(text.length() + 1)
                        .setCodePointLimit(Integer.MAX_VALUE)
                        .build();
        this.file = file;
        this.dialect = dialect;
        this.parser = new ParserImpl(settings, new StreamReader(settings, text));
    }

    static Node parse(final Path file, final String text, final Dialect dialect) {
        try {
            return new YamlTree(file, text, dialect).document();
        } catch (final MarkedYamlEngineException ex) {
            throw invalid(file, text, ex);
        } catch (final ReaderException ex) {
            final String before = text.substring(0, Math.max(text.indexOf(ex.getCodePoint()), 0));
            throw new DocumentException(
                    new Position(file, 1 + (int) before.chars().filter(c -> c == '\n').count()),
                    "YAML does not allow the character U+%04X: remove it"
                            .formatted(ex.getCodePoint()));
        } catch (final YamlEngineException | IllegalArgumentException ex) {
            throw new DocumentException(new Position(file, 0), "invalid YAML: " + ex.getMessage());
        }
    }

    private static DocumentException invalid(
            final Path file, final String text, final MarkedYamlEngineException ex) {
        final Position position = positionOf(file, ex.getProblemMark());
        if (ex.getProblem().contains("(TAB)")) {
            return new DocumentException(position, "YAML does not allow a tab here: use spaces");
        }
        final List<String> lines = text.lines().limit(position.line()).toList();
        for (int line = lines.size(); line > 0; line--) {
            if (NO_BREAK_SPACE.matcher(lines.get(line - 1)).lookingAt()) {
                return new DocumentException(
                        new Position(file, line),
                        "YAML does not allow a no-break space (U+00A0) here: use a plain space");
            }
        }
        final int start = positionOf(file, ex.getContextMark()).line();
        final String context =
                start == 0 || start == position.line()
                        ? ""
                        : " (%s that begins in line %s)".formatted(ex.getContext(), start);
        return new DocumentException(position, "invalid YAML: " + ex.getProblem() + context);
    }

    private static Position positionOf(final Path file, final Optional<Mark> mark) {
        return new Position(file, mark.map(one -> one.getLine() + 1).orElse(0));
    }

    private Node document() {
        Node root = Node.absent(new Position(file, 0));
        parser.next();
        while (parser.next().getEventId() == Event.ID.DocumentStart) {
            final Node next = value(0);
            if (root.isAbsent()) {
                root = next;
            } else if (!next.isAbsent()) {
                throw next.error("a second YAML document begins here: remove the '---' before it");
            }
            parser.next();
        }
        return root;
    }

    private Node value(final int depth) {
        final NodeEvent event = (NodeEvent) parser.next();
        final Position position = positionOf(file, event.getStartMark());
        Node.checkSize(position, depth, values, 0);
        if (event instanceof final AliasEvent alias) {
            final Node node = anchors.get(alias.getAlias().getValue());
            if (node == null) {
                throw new DocumentException(
                        position,
                        "no value before this line has the anchor &%s: put text that begins with '*' in quotes"
                                .formatted(alias.getAlias().getValue()));
            }
            return node.at(position);
        }
        final Node node;
        if (event instanceof final ScalarEvent scalar) {
            node = tagged(scalar(position, scalar), scalar.getTag());
        } else {
            final boolean isMap = event.getEventId() == Event.ID.MappingStart;
            node =
                    tagged(
                            isMap ? map(position, depth) : list(position, depth),
                            ((CollectionStartEvent) event).getTag());
        }
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
        return node;
    }

    private Node scalar(final Position position, final ScalarEvent scalar) {
        final String text = scalar.getValue();
        if (scalar.getTag().map(YamlTree::makesText).orElse(!scalar.isPlain())) {
            return Node.text(position, text);
        }
        return NULLS.contains(text) ? Node.absent(position) : dialect.read(position, text);
    }

    private static boolean makesText(final String tag) {
        return tag.startsWith("!") || tag.endsWith(":str");
    }

    /** Returns the long form of a function, such as {@code Fn::Sub: x} for {@code !Sub x}. */
    private static Node tagged(final Node value, final Optional<String> tag) {
        final String name = tag.filter(one -> one.startsWith("!")).orElse("!").substring(1);
        if (name.isEmpty()) {
            return value;
        }
        final Position position = value.position();
        if (name.equals("GetAtt") && value.isScalar() && value.text().contains(".")) {
            final String[] parts = value.text().split("\\.", 2);
            final List<Node> items =
                    List.of(Node.text(position, parts[0]), Node.text(position, parts[1]));
            return Node.map(position, Map.of("Fn::GetAtt", Node.list(position, items)));
        }
        final boolean hasPrefix = !name.equals("Ref") && !name.equals("Condition");
        return Node.map(position, Map.of(hasPrefix ? "Fn::" + name : name, value));
    }

    private Node list(final Position position, final int depth) {
        final List<Node> items = new ArrayList<>();
        while (!parser.checkEvent(Event.ID.SequenceEnd)) {
            values++;
            items.add(value(depth + 1));
        }
        parser.next();
        return Node.list(position, items);
    }

    private Node map(final Position position, final int depth) {
        final Map<String, Node> own = new HashMap<>();
        final Map<String, Node> entries = new LinkedHashMap<>();
        while (!parser.checkEvent(Event.ID.MappingEnd)) {
            values++;
            final Event event = parser.peekEvent();
            final Node key = value(depth + 1);
            if (key.isMap() || key.isList()) {
                throw key.error("a key must be text: put a value that begins with '{' in quotes");
            }
            final boolean isConverted = dialect == Dialect.SERVERLESS && key.isLiteral();
            final String name =
                    event instanceof final ScalarEvent scalar && !isConverted
                            ? scalar.getValue()
                            : key.text("");
            final Node value = value(depth + 1).at(key.position());
            if (name.equals(MERGE)) {
                merge(value, entries);
            } else if (own.putIfAbsent(name, value) == null) {
                entries.put(name, value);
            } else {
                throw Documents.duplicate(key.position(), name, own.get(name));
            }
        }
        parser.next();
        return Node.map(position, entries);
    }

    private void merge(final Node value, final Map<String, Node> entries) {
        for (final Node source : value.isList() ? value.items() : List.of(value)) {
            // Unlike an alias, a merge copies, so its cost is counted before the tree is complete.
            mergedEntries += source.entries().size();
            if (mergedEntries > Node.MAX_VALUES) {
                throw value.error("merge keys copy more than " + Node.MAX_VALUES + " values");
            }
            source.entries().forEach(entries::putIfAbsent);
        }
    }
}
