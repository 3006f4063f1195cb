package io.berth.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Writes a program that decodes every golden vector with the stock codecs of one language. It
 * prints a line for each message: the name, and then every value in the schema's order.
 */
abstract class StockDecoder {
    final StringBuilder source = new StringBuilder();

    /** The name of the generated package, crate or prefix of the schema that is being written. */
    String codecs;

    /** Returns the value of {@code sbe.target.language}. */
    abstract String language();

    /** Builds the program in a directory that has the generated codecs, and returns its output. */
    abstract String buildAndRun(Path directory, List<SchemaModel> schemas) throws IOException;

    /** Adds the statements that decode and print one message. */
    abstract void decode(SchemaModel.Message message, byte[] bytes);

    final void decodeAll(final List<SchemaModel> schemas) throws IOException {
        for (final SchemaModel schema : schemas) {
            codecs = packageOf(schema);
            for (final SchemaModel.Message message : schema.messages()) {
                decode(
                        message,
                        GoldenVectors.bytes(
                                GoldenVectors.file(GoldenVectors.DIRECTORY, schema, message)));
            }
        }
    }

    final void line(final String format, final Object... values) {
        source.append(format.formatted(values)).append('\n');
    }

    final void save(final Path file) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, source);
    }

    static String packageOf(final SchemaModel schema) {
        return schema.javaPackage().replace('.', '_');
    }

    static String literal(final byte[] bytes) {
        return HexFormat.of().withPrefix("\\x").formatHex(bytes);
    }

    static String capitalised(final String name) {
        return Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    /**
     * Returns what every such program must print, according to the values that the vectors list.
     */
    static String expected(final List<SchemaModel> schemas)
            throws IOException, ReflectiveOperationException {
        final StringBuilder text = new StringBuilder();
        for (final SchemaModel schema : schemas) {
            for (final SchemaModel.Message message : schema.messages()) {
                final StringJoiner line = new StringJoiner(" ", "", "\n").add(message.name());
                addValues(
                        line,
                        schema,
                        message.block(),
                        "",
                        GoldenVectors.values(
                                GoldenVectors.file(GoldenVectors.DIRECTORY, schema, message)));
                text.append(line);
            }
        }
        return text.toString();
    }

    private static void addValues(
            final StringJoiner line,
            final SchemaModel schema,
            final SchemaModel.Block block,
            final String path,
            final Map<String, String> values)
            throws ReflectiveOperationException {
        for (final SchemaModel.Field field : block.fields()) {
            final String value = values.get(path + field.name());
            switch (field.kind()) {
                case ENUM -> {
                    final Class<?> type = Class.forName(schema.javaPackage() + "." + field.type());
                    line.add(
                            type.getMethod("value")
                                    .invoke(type.getField(value).get(null))
                                    .toString());
                }
                case SET ->
                        field.choices()
                                .forEach(
                                        choice ->
                                                line.add(
                                                        List.of(value.split(",")).contains(choice)
                                                                ? "1"
                                                                : "0"));
                case ARRAY -> line.add("x" + value);
                default -> line.add(value);
            }
        }
        for (final SchemaModel.Group group : block.groups()) {
            final String count = values.get(path + group.name() + ".count");
            line.add(count);
            for (int i = 0; i < Integer.parseInt(count); i++) {
                addValues(
                        line, schema, group.entry(), path + group.name() + "[" + i + "].", values);
            }
        }
        for (final SchemaModel.Data data : block.data()) {
            final String value = values.get(path + data.name());
            line.add(
                    "x"
                            + (data.text()
                                    ? HexFormat.of()
                                            .formatHex(value.getBytes(StandardCharsets.UTF_8))
                                    : value));
        }
    }
}
