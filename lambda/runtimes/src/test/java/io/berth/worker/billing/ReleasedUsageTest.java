package io.berth.worker.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import io.berth.code.FileTrees;
import io.berth.events.usage.UsageReport;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReleasedUsageTest {
    @Test
    void shouldReadTheUsageThatAWorkerOfEachReleaseCouldNotReport() throws Exception {
        final List<Path> releases = FileTrees.list(Path.of("src/test/resources/released"));
        assertFalse(releases.isEmpty());
        for (final Path release : releases) {
            final List<UsageReport> reports =
                    new UsageFile(release.resolve("usage.cbor"), warning -> fail(warning))
                            .read("worker-0");

            assertEquals(
                    List.of("default/greeter 1"),
                    reports.stream()
                            .flatMap(report -> report.totals().stream())
                            .map(
                                    total ->
                                            total.tenant()
                                                    + '/'
                                                    + total.function()
                                                    + ' '
                                                    + total.usage().requests())
                            .toList());
        }
    }
}
