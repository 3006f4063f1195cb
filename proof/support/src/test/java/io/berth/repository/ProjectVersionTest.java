package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Commands and Maven coordinates that readers copy name the version that the build produces. */
class ProjectVersionTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern PROJECT_VERSION =
            Pattern.compile("(?m)^  <version>(.+)</version>");

    /** A version in a file name, in short coordinates or in a dependency. */
    private static final Pattern MENTION =
            Pattern.compile(
                    "(?:berth[-_]|io\\.berth:[a-z-]+:"
                            + "|io\\.berth</groupId>\\s*<artifactId>[a-z-]+</artifactId>\\s*<version>)"
                            + "(\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?)");

    @Test
    void shouldNameTheProjectVersionInEveryPageAndPom() throws IOException, InterruptedException {
        final Matcher project = PROJECT_VERSION.matcher(Files.readString(ROOT.resolve("pom.xml")));
        assertTrue(project.find(), "the root pom has no version");

        final List<String> outdated = new ArrayList<>();
        for (final String file : RepositoryTidyTest.trackedFiles()) {
            final Path path = ROOT.resolve(file);
            if ((file.endsWith(".md") || file.endsWith("pom.xml")) && Files.isRegularFile(path)) {
                MENTION.matcher(Files.readString(path))
                        .results()
                        .filter(mention -> !mention.group(1).equals(project.group(1)))
                        .forEach(mention -> outdated.add(file + ": " + mention.group(1)));
            }
        }
        assertEquals(List.of(), outdated);
    }
}
