package io.berth.wire;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Decodes the golden vectors in C. */
final class StockDecoderInC extends StockDecoder {
    @Override
    String language() {
        return "C";
    }

    @Override
    String buildAndRun(final Path directory, final List<SchemaModel> schemas) throws IOException {
        Program.require("gcc");
        line("#include <stdio.h>");
        for (final SchemaModel schema : schemas) {
            schema.messages()
                    .forEach(
                            message ->
                                    line(
                                            "#include \"%s/%s.h\"",
                                            packageOf(schema), lowered(message.name())));
        }
        line("static void hex(const char *bytes, size_t length) {");
        line(
                "printf(\" x\"); for (size_t i = 0; i < length; i++) printf(\"%%02x\", (unsigned char) bytes[i]); }");
        line("int main(void) {");
        decodeAll(schemas);
        line("return 0; }");
        save(directory.resolve("decode.c"));
        Program.of("gcc -std=c11 -O0 decode.c -o decode").in(directory).ok();
        return Program.of("", directory.resolve("decode")).ok();
    }

    @Override
    void decode(final SchemaModel.Message message, final byte[] bytes) {
        final String type = codecs + "_" + lowered(message.name());
        final String header = codecs + "_messageHeader";
        line("{ char in[] = \"%s\"; printf(\"%s\");", literal(bytes), message.name());
        line("struct %1$s h; %1$s_wrap(&h, in, 0, 0, %2$d);", header, bytes.length);
        line(
                "struct %1$s m; %1$s_wrap_for_decode(&m, in, 8, %2$s_blockLength(&h), %2$s_version(&h), %3$d);",
                type, header, bytes.length);
        block(type, "m", message.block());
        line("printf(\"\\n\"); }");
    }

    private void block(final String type, final String codec, final SchemaModel.Block block) {
        block.fields().forEach(field -> field(type + "_" + field.name(), codec, field));
        for (final SchemaModel.Group group : block.groups()) {
            final String entry = type + "_" + group.name();
            line(
                    "struct %1$s %2$s; %3$s_get_%2$s(&%4$s, &%2$s);",
                    entry, group.name(), type, codec);
            line("printf(\" %%d\", (int) %s_count(&%s));", entry, group.name());
            line("while (%1$s_has_next(&%2$s)) { %1$s_next(&%2$s);", entry, group.name());
            block(entry, group.name(), group.entry());
            line("}");
        }
        for (final SchemaModel.Data data : block.data()) {
            line(
                    "{ size_t length = %1$s_%2$s_length(&%3$s); hex(%1$s_%2$s(&%3$s), length); }",
                    type, data.name(), codec);
        }
    }

    private void field(final String getter, final String codec, final SchemaModel.Field field) {
        final String type = codecs + "_" + lowered(field.type());
        switch (field.kind()) {
            case ENUM ->
                    line(
                            "{ enum %s e; printf(\" %%d\", %s(&%s, &e) ? (int) e : -1); }",
                            type, getter, codec);
            case SET ->
                    field.choices()
                            .forEach(
                                    choice ->
                                            line(
                                                    "{ struct %1$s s; printf(\" %%d\", %1$s_%2$s(%3$s(&%4$s, &s))); }",
                                                    type, choice, getter, codec));
            case ARRAY -> line("hex(%s_buffer(&%s), %d);", getter, codec, field.length());
            default ->
                    line(
                            field.type().startsWith("u")
                                    ? "printf(\" %%llu\", (unsigned long long) %s(&%s));"
                                    : "printf(\" %%lld\", (long long) %s(&%s));",
                            getter,
                            codec);
        }
    }

    private static String lowered(final String name) {
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }
}
