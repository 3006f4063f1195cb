package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CI fails on a skipped test, unless {@code .ci/cannot-run} lists it with that reason. */
class SummaryTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final String CLASS = "io.berth.system.lambda.SqsMappingsTest";

    @TempDir private Path results;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "                                                  | 0 | 0 | 2 passed",
                "#shouldRespondAsRecorded: no reference data in a  | 1 | 0 | CANNOT RUN: @#shouldRespondAsRecorded: no reference",
                "#shouldRespondAsRecorded: the brokers are missing | 1 | 1 | SKIPPED: @#shouldRespondAsRecorded: the brokers",
                "#shouldPoll: no reference data in a               | 1 | 1 | SKIPPED: @#shouldPoll",
                "#shouldRespondAsRecorded: no reference data in a  | 2 | 1 | SKIPPED: @: 1 more",
                ": the brokers are missing                         | 0 | 1 | SKIPPED: @: the brokers",
                "                                                  | 1 | 1 | SKIPPED: @: 1 more"
            })
    void shouldNameEachSkipAndFailUnlessItIsListed(
            final String skip, final int counted, final int code, final String printed)
            throws IOException {
        Files.writeString(results.resolve("steps"), "fast 1\n");
        Files.write(
                results.resolve("fast.log"),
                List.of(
                        skip == null ? "" : "SKIPPED: " + CLASS + skip,
                        "[INFO] Tests run: 2, Failures: 0, Errors: 0, Skipped: %s, Time elapsed: 1.5 s -- in %s"
                                .formatted(counted, CLASS)));

        final Output summary = Program.of("bash", ROOT.resolve(".ci/summarize"), results).run();

        summary.exits(code).has(printed.replace("@", CLASS));
    }

    @Test
    void shouldListOnlyTestsThatExist() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(Path.of("../../lambda")), "the lists name tests in lambda/");
        final List<String> files = RepositoryTidyTest.trackedFiles();
        for (final String line : Files.readAllLines(ROOT.resolve(".ci/cannot-run"))) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                final String[] parts = line.split("#|: ");
                assertEquals(3, parts.length, line);
                final String file = "/" + parts[0].replace('.', '/') + ".java";
                final Path source =
                        ROOT.resolve(
                                files.stream()
                                        .filter(one -> one.endsWith(file))
                                        .findAny()
                                        .orElseThrow());
                assertTrue(Files.readString(source).contains("void " + parts[1] + '('), line);
            }
        }
    }
}
