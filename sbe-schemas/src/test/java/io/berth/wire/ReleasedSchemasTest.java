package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * The messages of a release's peers, logs and snapshots stay readable. {@link SchemaComparison}
 * lists the changes that are allowed.
 */
class ReleasedSchemasTest {
    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "/releases.csv")
    void shouldChangeTheSchemasOfAReleaseOnlyInCompatibleWays(
            final String release, final String commit) throws IOException {
        for (final String schema : List.of("protocol", "payload", "snapshot")) {
            final String file = "berth-" + schema + ".xml";
            assertEquals(
                    List.of(),
                    SchemaComparison.incompatibleChanges(
                            renamed(read("/released/" + commit + "/" + file)),
                            read("/sbe/" + file)),
                    file + " is not compatible with version " + release);
        }
    }

    /**
     * These names changed no byte. SBE's Go output does not compile for a group in a message whose
     * name begins with I.
     */
    private static String renamed(final String schema) {
        return schema.replace("InvocationPage", "PageOfInvocations")
                .replace("InvocationBookings", "BookedInvocations");
    }

    private static String read(final String resource) throws IOException {
        try (InputStream in = ReleasedSchemasTest.class.getResourceAsStream(resource)) {
            assertNotNull(in, resource + " is missing");
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
