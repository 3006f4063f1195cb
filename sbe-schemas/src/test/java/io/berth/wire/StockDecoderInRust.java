package io.berth.wire;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Decodes the golden vectors in Rust. */
final class StockDecoderInRust extends StockDecoder {
    @Override
    String language() {
        return "Rust";
    }

    @Override
    String buildAndRun(final Path directory, final List<SchemaModel> schemas) throws IOException {
        Program.require("cargo");
        line("#![allow(unused_mut)]");
        line(
                "fn hex(bytes: &[u8]) { print!(\" x\"); for byte in bytes { print!(\"{:02x}\", byte); } }");
        // The decoder of a group that a later version has added is optional.
        line("fn present<T>(group: impl Into<Option<T>>) -> T { group.into().unwrap() }");
        line("fn main() {");
        decodeAll(schemas);
        line("}");
        save(directory.resolve("src/main.rs"));
        final StringBuilder manifest =
                new StringBuilder(
                        "[package]\nname = \"vectors\"\nversion = \"0.1.0\"\nedition = \"2021\"\n[dependencies]\n");
        schemas.forEach(
                schema ->
                        manifest.append(
                                "%1$s = { path = \"%1$s\" }\n".formatted(packageOf(schema))));
        Files.writeString(
                directory.resolve("Cargo.toml"), manifest.append("[profile.dev]\ndebug = false\n"));
        return Program.of("cargo run --quiet --offline")
                .in(directory)
                .variable("CARGO_TARGET_DIR", directory.resolve("target"))
                .within(Duration.ofMinutes(10))
                .ok();
    }

    @Override
    void decode(final SchemaModel.Message message, final byte[] bytes) {
        line(
                "{ use %1$s::*; use %1$s::%2$s_codec::decoder::*; print!(\"%3$s\");",
                codecs, snake(message.name()), message.name());
        line(
                "let h = message_header_codec::MessageHeaderDecoder::default().wrap(ReadBuf::new(b\"%s\"), 0);",
                literal(bytes));
        line("let mut m = %sDecoder::default().header(h, 0);", message.name());
        block("m", message.block());
        line("println!(); }");
    }

    private void block(final String decoder, final SchemaModel.Block block) {
        for (final SchemaModel.Field field : block.fields()) {
            final String value = decoder + "." + snake(field.name()) + "()";
            switch (field.kind()) {
                case ENUM -> line("print!(\" {}\", %s as u8);", value);
                case SET ->
                        field.choices()
                                .forEach(
                                        choice ->
                                                line(
                                                        "print!(\" {}\", %s.get_%s() as u8);",
                                                        value, snake(choice)));
                case ARRAY -> line("hex(&%s);", value);
                default -> line("print!(\" {}\", %s);", value);
            }
        }
        for (final SchemaModel.Group group : block.groups()) {
            final String entry = snake(group.name());
            line(
                    "let mut %1$s = present::<%2$sDecoder<_>>(%3$s.%1$s_decoder()); print!(\" {}\", %1$s.count());",
                    entry, capitalised(group.name()), decoder);
            line("while %s.advance().unwrap().is_some() {", entry);
            block(entry, group.entry());
            line("} %s = %s.parent().unwrap();", decoder, entry);
        }
        for (final SchemaModel.Data data : block.data()) {
            line(
                    "{ let at = %1$s.%2$s_decoder(); hex(%1$s.%2$s_slice(at)); }",
                    decoder, snake(data.name()));
        }
    }

    private static String snake(final String name) {
        return name.replaceAll("(?<=[a-z0-9])(?=[A-Z])|(?<=[a-z])(?=[0-9])", "_")
                .toLowerCase(Locale.ROOT);
    }
}
