package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.document.DocumentException;
import io.berth.templates.Omission;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that have nothing, too much, or keys that Berth does not know. */
class ServiceLimitsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "\uFEFF \r\n", "# later\n---\n"})
    void shouldSayThatAFileIsEmpty(final String text) {
        assertEquals(
                directory.resolve("serverless.yml")
                        + ": the file is empty: add the service or the template's Resources, and save it",
                assertThrows(DocumentException.class, () -> new Project(directory).readWhole(text))
                        .getMessage());
    }

    @Test
    void shouldCountTheFunctionsBeforeReadingThem() {
        final String functions =
                IntStream.range(0, 2_001)
                        .mapToObj(i -> "  f" + i + ": {handler: '${self:absent}'}\n")
                        .collect(Collectors.joining("", "functions:\n", ""));

        assertEquals(
                "serverless.yml:3: a service has at most 2000 functions, but this one has 2001: split it into several",
                new Project(directory).refusal("runtime: nodejs22.x", functions));
    }

    @Test
    void shouldStopAsSoonAsTheEventsNeedTooManyResources() {
        assertEquals(
                "serverless.yml:3: the functions and events need more than 2000 resources: split the service into several",
                new Project(directory)
                        .refusal(
                                "runtime: nodejs22.x",
                                "functions: {f: &f {handler: a.b, events: [%s]}, g: *f, h: {events: [schedule: {}]}}"
                                        .formatted("schedule: rate(1 day), ".repeat(1_000))));
    }

    @Test
    void shouldSuspectATypingErrorOnlyInANearMiss() {
        assertEquals(
                List.of(
                        "Berth does not support this setting here: check its spelling, which resembles memorySize",
                        "Berth does not support this setting here"),
                new Project(directory)
                                .read(
                                        "runtime: nodejs22.x",
                                        "functions: {f: {handler: a.b, memorySzie: 256, durableConfig: {a: 1}}}")
                                .omissions()
                                .stream()
                                .map(Omission::reason)
                                .toList());
    }
}
