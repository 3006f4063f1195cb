package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchColdCommandTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--only     | node,rust | --only: there is no part 'rust'; choose python, node, java, burst or new-worker",
                "--rounds   | 4         | --rounds is 5 to 100",
                "--baseline | .         | --baseline: . is not a program; name the other build's bin/berth",
                "--function | app.zip   | --function: 'app.zip' is not of the form ZIP,RUNTIME,HANDLER[,EVENT_FILE]",
            })
    void shouldTellInOneLineWhatIsWrong(
            final String option, final String value, final String line) {
        BERTH.run("bench cold", option, value).failsWith(2, "berth: " + line);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void shouldCallNoSandboxThatWasStartedInAdvance(@TempDir final Path directory)
            throws IOException {
        Program.require("python3");
        final Zip zip =
                Zip.of(
                        "age.py",
                        """
                import time
                loaded = time.monotonic()
                def handler(event, context):
                    assert time.monotonic() - loaded < 0.3, "this call is not cold"
                """);

        final String function = zip.writeTo(directory.resolve("age.zip")) + ",python,age.handler";
        BERTH.ok("bench cold --starts=15", "--function=" + function);
    }

    @Test
    void shouldTellWhyTheBaselineStartedNoCluster(@TempDir final Path directory)
            throws IOException {
        final Path berth =
                Files.writeString(
                        directory.resolve("berth"),
                        "#!/bin/sh\necho starting\necho no Java\nexit 2\n");
        assertTrue(berth.toFile().setExecutable(true));

        final String said =
                BERTH.run("bench cold --only=java", "--baseline=" + berth).exits(1).err().strip();
        assertTrue(said.endsWith("the baseline did not start a cluster: no Java"), said);
    }
}
