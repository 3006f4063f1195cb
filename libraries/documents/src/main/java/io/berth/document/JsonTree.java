package io.berth.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds a tree from the tokens of JSON text. */
final class JsonTree {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
                    .build();

    private final Path file;
    private final Dialect dialect;
    private final JsonParser parser;
    private long values;

    private JsonTree(final Path file, final JsonParser parser, final Dialect dialect) {
        this.file = file;
        this.dialect = dialect;
        this.parser = parser;
    }

    static Node parse(final Path file, final String text, final Dialect dialect) {
        try (JsonParser parser = FACTORY.createParser(text)) {
            final JsonTree tree = new JsonTree(file, parser, dialect);
            final Node root =
                    parser.nextToken() == null ? Node.absent(new Position(file, 0)) : tree.value(0);
            if (parser.nextToken() != null) {
                throw new DocumentException(tree.position(), "text follows the end of the JSON");
            }
            return root;
        } catch (final JsonProcessingException ex) {
            final int line = ex.getLocation() == null ? 0 : ex.getLocation().getLineNr();
            throw new DocumentException(
                    new Position(file, Math.max(line, 0)),
                    "invalid JSON: "
                            + ex.getOriginalMessage()
                                    .replaceFirst("(?s) \\([^(]*\\[Source.*|: enable `.*", ""));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private Position position() {
        return new Position(file, parser.currentTokenLocation().getLineNr());
    }

    private Node value(final int depth) throws IOException {
        final Position position = position();
        Node.checkSize(position, depth, ++values, 0);
        return switch (parser.currentToken()) {
            case START_OBJECT -> Node.map(position, entries(depth));
            case START_ARRAY -> Node.list(position, items(depth));
            case VALUE_STRING -> Node.text(position, parser.getText());
            case VALUE_NULL -> Node.absent(position);
            default ->
                    dialect == Dialect.SERVERLESS
                            ? dialect.read(position, parser.getText())
                            : Node.literal(position, parser.getText());
        };
    }

    private Map<String, Node> entries(final int depth) throws IOException {
        final Map<String, Node> entries = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            final String key = parser.currentName();
            final Position position = position();
            parser.nextToken();
            final Node first = entries.put(key, value(depth + 1).at(position));
            if (first != null) {
                throw Documents.duplicate(position, key, first);
            }
        }
        return entries;
    }

    private List<Node> items(final int depth) throws IOException {
        final List<Node> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value(depth + 1));
        }
        return items;
    }
}
