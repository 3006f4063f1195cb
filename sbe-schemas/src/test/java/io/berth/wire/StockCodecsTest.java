package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import uk.co.real_logic.sbe.SbeTool;

/** The contract works in other languages with the codecs that SBE's tool generates, unchanged. */
@Tag("long")
@Tag("concurrent")
class StockCodecsTest {
    private static final List<SchemaModel> SCHEMAS =
            List.of(SchemaModel.load("protocol"), SchemaModel.load("payload"));

    @TempDir private Path directory;

    @Test
    void shouldDecodeEveryGoldenVectorInC() throws Exception {
        check(new StockDecoderInC());
    }

    @Test
    void shouldDecodeEveryGoldenVectorInGo() throws Exception {
        check(new StockDecoderInGo());
    }

    @Test
    void shouldDecodeEveryGoldenVectorInRust() throws Exception {
        check(new StockDecoderInRust());
    }

    private void check(final StockDecoder decoder) throws Exception {
        Program.java(
                        "-Dsbe.target.language=" + decoder.language(),
                        "-Dsbe.output.dir=" + directory,
                        SbeTool.class.getName(),
                        "src/main/resources/sbe/berth-protocol.xml",
                        "src/main/resources/sbe/berth-payload.xml")
                .ok();

        assertEquals(StockDecoder.expected(SCHEMAS), decoder.buildAndRun(directory, SCHEMAS));
    }
}
