package io.berth.wire;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Decodes the golden vectors in Go. */
final class StockDecoderInGo extends StockDecoder {
    @Override
    String language() {
        return "Golang";
    }

    @Override
    String buildAndRun(final Path directory, final List<SchemaModel> schemas) throws IOException {
        Program.require("go");
        line("package main\nimport \"fmt\"\nimport \"strings\"");
        schemas.forEach(schema -> line("import \"vectors/%s\"", packageOf(schema)));
        line("func check(err error) { if err != nil { panic(err) } }");
        line("func bit(isSet bool) int { if isSet { return 1 }; return 0 }");
        line("func main() {");
        decodeAll(schemas);
        line("}");
        save(directory.resolve("main.go"));
        Files.writeString(directory.resolve("go.mod"), "module vectors\ngo 1.19\n");
        return Program.of("go run .")
                .in(directory)
                .variable("GOPROXY", "off")
                .variable("GOTOOLCHAIN", "local")
                .variable("CGO_ENABLED", 0)
                .variable("GOCACHE", directory.resolve("cache"))
                .within(Duration.ofMinutes(10))
                .ok();
    }

    @Override
    void decode(final SchemaModel.Message message, final byte[] bytes) {
        line(
                "{\nin := strings.NewReader(\"%s\")\nsbe := %s.NewSbeGoMarshaller()",
                literal(bytes), codecs);
        line("var h %s.SbeGoMessageHeader\ncheck(h.Decode(sbe, in))", codecs);
        line(
                "var m %s.%s\ncheck(m.Decode(sbe, in, h.Version, h.BlockLength, false))",
                codecs, message.name());
        line("fmt.Print(\"%s\")", message.name());
        block("m", message.block());
        line("fmt.Println()\n}");
    }

    private void block(final String struct, final SchemaModel.Block block) {
        for (final SchemaModel.Field field : block.fields()) {
            final String value = struct + "." + capitalised(field.name());
            switch (field.kind()) {
                case SET ->
                        field.choices()
                                .forEach(
                                        choice ->
                                                line(
                                                        "fmt.Printf(\" %%d\", bit(%s[%s.%sChoice.%s]))",
                                                        value,
                                                        codecs,
                                                        field.type(),
                                                        capitalised(choice)));
                case ARRAY -> line("fmt.Printf(\" x%%x\", %s)", value);
                default -> line("fmt.Printf(\" %%d\", %s)", value);
            }
        }
        for (final SchemaModel.Group group : block.groups()) {
            line(
                    "fmt.Printf(\" %%d\", len(%1$s.%2$s))\nfor _, %3$s := range %1$s.%2$s {",
                    struct, capitalised(group.name()), group.name());
            block(group.name(), group.entry());
            line("}");
        }
        block.data()
                .forEach(
                        data ->
                                line(
                                        "fmt.Printf(\" x%%x\", %s.%s)",
                                        struct, capitalised(data.name())));
    }
}
