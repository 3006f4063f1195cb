package io.berth.front.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
                                BASE + "/reference/load.png",
                                BASE + "/repository/README.md",
                                BASE + "/repository/examples/shop/template.yaml")));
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

    @Test
    void shouldLinkEveryEntryOfTheContentsAndOfTheExamples() {
        for (final String path : List.of("/README.md", "/repository/examples/README.md")) {
            assertFalse(html(Manual.get(path)).contains("<a>"), path);
        }
        assertTrue(
                html(Manual.get("/repository/README.md"))
                        .contains("href=\"../../manual/lambda/tutorial.md\""));
    }

    @Test
    void shouldHaveAPictureOfEveryDiagram() throws IOException {
        final List<String> pages = new ArrayList<>(List.of("/repository/README.md"));
        try (Stream<Path> files = Files.walk(DOCS)) {
            files.filter(file -> file.toString().endsWith(".md"))
                    .forEach(file -> pages.add("/" + DOCS.relativize(file)));
        }

        assertEquals(
                List.of(),
                pages.stream()
                        .filter(page -> html(Manual.get(page)).contains("language-mermaid"))
                        .toList(),
                "run 'node config/draw-diagrams.mjs'");
        assertTrue(
                html(Manual.get("/design/architecture.md"))
                        .contains("src=\"../../manual/diagrams/"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "life of a sandbox",
                " LIFE\u00a0of  a Sandbox\r\n",
                "\"life of a sandbox\""
            })
    void shouldFindASectionByItsHeadingFirst(final String query) {
        assertTrue(
                html(Manual.search(query))
                        .contains(
                                "\"hits\"><li><a href=\"./design/architecture.md#life-of-a-sandbox\">"));
    }

    @Test
    void shouldLinkEveryHitToAHeadingThatExists() {
        final Map<String, String> pages = new HashMap<>();
        final List<ManualIndex.Hit> hits = new ManualIndex().search("e");

        assertTrue(hits.size() > 300);
        for (final ManualIndex.Hit hit : hits) {
            final String[] link = hit.link().split("#");
            final String page = pages.computeIfAbsent(link[0], path -> html(Manual.get(path)));
            assertTrue(page.contains(" id=\"" + link[1] + '"'), hit.link());
        }
    }

    @Test
    void shouldShowAQueryAsTextAndSayThatNothingMatches() {
        final String page = html(Manual.search("\"><img src=x> %s" + "x".repeat(10_000)));

        assertFalse(page.contains("<img"));
        assertTrue(page.contains("No section has all these words."));
        assertTrue(page.length() < 2_000);
    }

    private static String html(final Response response) {
        return new String(response.body(), UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/repository/../README.md",
                "/repository/examples",
                "/repository/pom.xml",
                "/",
                "/absent.md",
                "/../icon.svg",
                "/%2e%2e/icon.svg",
                "//README.md"
            })
    void shouldServeNothingElse(final String path) {
        assertEquals(404, assertThrows(LambdaError.class, () -> Manual.get(path)).status());
    }
}
