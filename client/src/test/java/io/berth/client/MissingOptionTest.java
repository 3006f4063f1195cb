package io.berth.client;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What somebody is told whose program has none of the JVM options of the build. */
class MissingOptionTest {
    private static final String NOWHERE = "0=127.0.0.1:1";

    private static final String LINE =
            "Berth needs the JVM option --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED"
                    + " (or, in the manifest of a jar started with java -jar, Add-Opens:"
                    + " java.base/jdk.internal.misc)";

    @Test
    void shouldNameTheMissingJvmOptionInOneLine() throws Exception {
        assertEquals(List.of(LINE, LINE, LINE), said(Connector.class.getName()).lines().toList());
    }

    @Test
    void shouldNameItToASourceFileThatIsStarted(@TempDir final Path dir) throws Exception {
        final Path source = dir.resolve("Q.java");
        Files.writeString(
                source,
                "class Q { public static void main(String[] args) {"
                        + " io.berth.client.BerthClient.connect(\""
                        + NOWHERE
                        + "\"); } }");
        assertHas(said(source.toString()), LINE);
    }

    private static String said(final String program) throws Exception {
        // Program.java would add the option.
        return Program.of(
                        "",
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        Program.CLASS_PATH,
                        program)
                .run()
                .text();
    }

    /** Tries each way to connect. */
    static final class Connector {
        private Connector() {}

        public static void main(final String[] args) {
            final List<Runnable> ways =
                    List.of(
                            () -> BerthClient.connect(NOWHERE),
                            () -> AdminClient.connect(NOWHERE, Duration.ofSeconds(1)),
                            () -> InvokeClient.connect(new InvokeClientContext()));
            for (final Runnable way : ways) {
                try {
                    way.run();
                } catch (final RuntimeException ex) {
                    System.out.println(ex.getMessage());
                }
            }
        }
    }
}
