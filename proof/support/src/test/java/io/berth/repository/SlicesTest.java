package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CI runs a long test only if its class is in a slice, or if it has the tag "release". */
class SlicesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern TEST_SOURCE = Pattern.compile(".*/src/test/java/(.*)\\.java");

    /** The annotations of one class or method. The formatter puts each on a line of its own. */
    private static final Pattern ANNOTATED =
            Pattern.compile("(?m)^( *)(@(?:.+\\n)+?)\\1(?=[a-z<])");

    @Test
    void shouldHaveEachLongTestClassInExactlyOneSlice() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(ROOT.resolve("lambda")), "the lists name tests in lambda/");
        final Set<String> longClasses = new TreeSet<>();
        for (final String file : RepositoryTidyTest.trackedFiles()) {
            final Matcher source = TEST_SOURCE.matcher(file);
            final Path path = ROOT.resolve(file);
            if (source.matches() && Files.exists(path) && needsSlice(Files.readString(path))) {
                longClasses.add(source.group(1).replace('/', '.'));
            }
        }
        assertFalse(longClasses.isEmpty());

        assertEquals(List.of(), complaints(longClasses, slicesByClass()));
    }

    @Test
    void shouldNameClassesThatAreMissingRepeatedOrNotLong() {
        assertEquals(
                List.of(
                        "add A to a file in .ci/slices",
                        "B is in several slices: [one, two]",
                        "remove D from the slice one: it has no long test without the tag release"),
                complaints(
                        new TreeSet<>(Set.of("A", "B", "C")),
                        Map.of(
                                "B", List.of("one", "two"),
                                "C", List.of("one"),
                                "D", List.of("one"))));
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', false",
        "long, '', true",
        "'', long, true",
        "long, release, true",
        "long release, '', false",
        "release, long, false",
        "'', long release, false"
    })
    void shouldNeedASliceForALongTestWithoutTheTagRelease(
            final String classTags, final String methodTags, final boolean isNeeded) {
        final String source =
                tags("", classTags)
                        + "class ATest {\n\n"
                        + tags("    ", methodTags)
                        + "    @Test\n    void should() {}\n}\n";
        assertEquals(isNeeded, needsSlice(source));
    }

    private static String tags(final String indent, final String names) {
        return names.replaceAll("(\\w+) ?", indent + "@Tag(\"$1\")\n");
    }

    private static boolean needsSlice(final String source) {
        if (!hasTag(source, "long")) {
            return false;
        }
        // Removing what has the tag release, instead of collecting the rest, errs towards a slice.
        String rest = source;
        for (final Matcher declaration = ANNOTATED.matcher(source); declaration.find(); ) {
            if (hasTag(declaration.group(2), "release")) {
                if (declaration.group(1).isEmpty()) {
                    return false;
                }
                rest = rest.replace(declaration.group(), "");
            }
        }
        return hasTag(rest, "long");
    }

    private static boolean hasTag(final String text, final String name) {
        return text.contains("Tag(\"" + name + "\")");
    }

    private static Map<String, List<String>> slicesByClass() throws IOException {
        final Map<String, List<String>> slices = new TreeMap<>();
        try (Stream<Path> files = Files.list(ROOT.resolve(".ci/slices"))) {
            for (final Path file : files.toList()) {
                for (final String name : Files.readAllLines(file)) {
                    slices.computeIfAbsent(name, first -> new ArrayList<>())
                            .add(file.getFileName().toString());
                }
            }
        }
        return slices;
    }

    private static List<String> complaints(
            final Set<String> longClasses, final Map<String, List<String>> slices) {
        final List<String> complaints = new ArrayList<>();
        for (final String name : longClasses) {
            if (!slices.containsKey(name)) {
                complaints.add("add " + name + " to a file in .ci/slices");
            } else if (slices.get(name).size() > 1) {
                complaints.add(name + " is in several slices: " + slices.get(name));
            }
        }
        slices.forEach(
                (name, where) -> {
                    if (!longClasses.contains(name)) {
                        complaints.add(
                                "remove %s from the slice %s: it has no long test without the tag release"
                                        .formatted(name, where.get(0)));
                    }
                });
        return complaints;
    }
}
