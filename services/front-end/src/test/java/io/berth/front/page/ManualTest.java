package io.berth.front.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.http.LambdaError;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ManualTest {
    private static final Path DOCS = Path.of("../../docs");
    private static final Pattern LOCAL_LINK = Pattern.compile("(?:href|src)=\"([^\"#:]+)[#\"]");
    private static final String BASE = "/page/manual";

    @Test
    void shouldServeEveryPageWithLinksThatLeadSomewhere() throws IOException {
        final Set<String> targets = new TreeSet<>();
        try (Stream<Path> files = Files.walk(DOCS)) {
            for (final Path file : files.filter(one -> one.toString().endsWith(".md")).toList()) {
                final String path = "/" + DOCS.relativize(file);
                LOCAL_LINK
                        .matcher(new String(Manual.get(path).body(), UTF_8))
                        .results()
                        .forEach(
                                link ->
                                        targets.add(
                                                URI.create(BASE + path)
                                                        .resolve(link.group(1))
                                                        .getPath()));
            }
        }

        assertTrue(
                targets.containsAll(
                        List.of(
                                BASE + "/internals/protocol/README.md",
                                BASE + "/reference/load.png")));
        assertEquals(
                List.of("/", "/page/icon.svg", "/page/manual.css", "/page/page.css"),
                targets.stream().filter(target -> !target.startsWith(BASE + "/")).toList());
        targets.stream()
                .filter(target -> target.startsWith(BASE + "/"))
                .forEach(
                        target ->
                                assertEquals(
                                        200, Manual.get(target.substring(BASE.length())).status()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/absent.md", "/../icon.svg", "/%2e%2e/icon.svg", "//README.md"})
    void shouldServeNothingElse(final String path) {
        assertEquals(404, assertThrows(LambdaError.class, () -> Manual.get(path)).status());
    }

    @ParameterizedTest
    @CsvSource({
        "/tutorial.md, start/tutorial.md",
        "/event-store.md, operate/event-store.md",
        "/explain.md, develop/explain-a-call.md",
        "/protocol/load.md, ../internals/protocol/load.md"
    })
    void shouldRedirectTheLinksOfEarlierReleases(final String path, final String location) {
        assertEquals(301, Manual.get(path).status());
        assertEquals(location, Manual.get(path).headers().get("Location"));
    }
}
