package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("concurrent")
class CppRoundTripTest {

    private static final Path CODECS =
            Path.of("target", "generated-sources", "sbe-cpp").toAbsolutePath();

    @TempDir private Path directory;

    @Test
    void shouldReadAndWriteEveryGoldenVectorInCpp() throws IOException {
        Program.require("g++");

        final List<SchemaModel> schemas =
                GoldenVectors.SCHEMAS.stream().map(SchemaModel::load).toList();
        Files.writeString(directory.resolve("RoundTrip.cpp"), CppRoundTripSource.of(schemas));
        Program.of("g++ -std=c++17 -O0 -Wall RoundTrip.cpp -o round-trip", "-I" + CODECS)
                .in(directory)
                .ok();

        final List<String> command = new ArrayList<>(List.of("./round-trip"));
        final StringBuilder expected = new StringBuilder();
        for (final SchemaModel schema : schemas) {
            for (final SchemaModel.Message message : schema.messages()) {
                final Path vector = GoldenVectors.file(GoldenVectors.DIRECTORY, schema, message);
                command.add(schema.name() + "/" + message.name());
                command.add(vector.toAbsolutePath().toString());
                expected.append(Files.readString(vector));
            }
        }
        assertEquals(
                expected.toString(), Program.of("", command).in(directory).mergingStreams().ok());
    }
}
