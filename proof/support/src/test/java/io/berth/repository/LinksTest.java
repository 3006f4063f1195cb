package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * What pages point to is there: files, headings, and the classes that the map of the code names.
 */
class LinksTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern CODE = Pattern.compile("(?ms)^\\s*```.*?^\\s*```$|`[^`\n]*`");
    private static final Pattern LINK =
            Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)#?([^)\\s]*)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"");
    private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]+(?:[A-Z][a-z0-9]+)+)\\b");

    /** The documents that distribution.xml puts into the archive and the package. */
    private static final Pattern SHIPPED =
            Pattern.compile(
                    "(docs|examples)(/.*)?|(CHANGELOG|CONTRIBUTING).md|((client|sbe-schemas|services/worker)/)?README.md");

    @Test
    void shouldLeadSomewhereFromEveryPage() throws IOException, InterruptedException {
        final List<String> pages =
                RepositoryTidyTest.trackedFiles().stream()
                        .filter(file -> file.endsWith(".md") && Files.exists(ROOT.resolve(file)))
                        .toList();
        assertTrue(pages.contains("README.md"), "nothing to look at");
        final List<String> broken = new ArrayList<>();
        for (final String page : pages) {
            final Path path = ROOT.resolve(page);
            final String text = CODE.matcher(Files.readString(path)).replaceAll("");
            for (final MatchResult link : LINK.matcher(text).results().toList()) {
                final Path target = path.resolveSibling(link.group(1)).normalize();
                final Path file = link.group(1).isEmpty() ? path : target;
                if (!Files.exists(file)
                        || !link.group(2).isEmpty() && !anchors(file).contains(link.group(2))) {
                    broken.add(page + ": " + link.group());
                } else if (isShipped(path) && !isShipped(file)) {
                    broken.add(page + ": " + link.group() + " is not in the package");
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void shouldNameClassesThatAreThere() throws IOException, InterruptedException {
        final Set<String> classes = new HashSet<>();
        for (final String file : RepositoryTidyTest.trackedFiles()) {
            classes.add(file.replaceAll(".*/|\\.java$", ""));
        }
        final String map = Files.readString(ROOT.resolve("docs/design/architecture.md"));
        final List<String> named =
                CLASS.matcher(map).results().map(name -> name.group(1)).distinct().toList();
        assertTrue(named.contains("IngressAdapter"), "nothing to look at");
        assertEquals(List.of(), named.stream().filter(name -> !classes.contains(name)).toList());
    }

    private static boolean isShipped(final Path file) {
        return SHIPPED.matcher(ROOT.relativize(file).toString()).matches();
    }

    /** Headings as GitHub names them, and anchors that a page sets itself. */
    private static Set<String> anchors(final Path page) throws IOException {
        final String text = Files.readString(page);
        final Set<String> anchors = new HashSet<>();
        ANCHOR.matcher(text).results().forEach(anchor -> anchors.add(anchor.group(1)));
        HEADING.matcher(text)
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .forEach(
                        heading ->
                                anchors.add(
                                        heading.replaceAll("[^\\p{L}\\p{N}_ -]", "")
                                                .replace(' ', '-')));
        return anchors;
    }
}
