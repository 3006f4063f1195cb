package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import io.berth.code.FileTrees;
import io.berth.testing.SkipReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs a sample test class with this build's settings, and looks at the logs that it leaves. */
class KeptLogsTest {
    private static final Path KEPT = Path.of("target", "test-logs", Sample.class.getName());

    @AfterEach
    void deleteKeptLogs() throws IOException {
        FileTrees.delete(KEPT);
    }

    @Test
    void shouldKeepTheLogsOfClustersAndTemporaryDirectoriesAfterAFailure() throws IOException {
        run(() -> assertFalse(true));

        final List<String> logs;
        try (Stream<Path> files = Files.walk(KEPT)) {
            logs = files.filter(Files::isRegularFile).map(KeptLogsTest::read).sorted().toList();
        }
        assertEquals(List.of("argument.log: second", "field.log: first", "node-0.log: node"), logs);
    }

    @Test
    void shouldKeepNothingOfATestThatPassesOrIsSkipped() {
        run(() -> {});
        assertFalse(Files.exists(KEPT));

        run(() -> assumeTrue(false));
        assertFalse(Files.exists(KEPT));
    }

    private static void run(final Runnable ending) {
        Sample.ending = ending;
        // CI must not take the sample's skip for that of a test.
        LauncherFactory.create()
                .execute(
                        request()
                                .selectors(selectClass(Sample.class))
                                .configurationParameter(
                                        "junit.jupiter.extensions.autodetection.exclude",
                                        SkipReport.class.getName())
                                .build());
    }

    private static String read(final Path file) {
        try {
            return file.getFileName() + ": " + Files.readString(file);
        } catch (final IOException ex) {
            throw new AssertionError(ex);
        }
    }

    static class Sample {
        private static Runnable ending = () -> {};

        @TempDir private Path field;

        @Test
        void shouldWriteLogs(@TempDir final Path argument) throws IOException {
            Files.writeString(field.resolve("field.log"), "first");
            Files.writeString(argument.resolve("argument.log"), "second");
            Files.write(argument.resolve("recording.log"), new byte[8]);
            try (LocalCluster cluster = LocalCluster.create(new LocalClusterContext())) {
                Files.writeString(cluster.node(0).logFile(), "node");
                ending.run();
            }
        }
    }
}
