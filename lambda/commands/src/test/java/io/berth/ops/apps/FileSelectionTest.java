package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.BadCode;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileSelectionTest {
    @TempDir private Path project;
    @TempDir private Path scratch;

    private void write(final String name, final String text) throws IOException {
        Files.createDirectories(project.resolve(name).getParent());
        Files.writeString(project.resolve(name), text);
    }

    private List<String> packed(final boolean excludesDevDependencies, final String... patterns)
            throws IOException {
        return FileSelection.of(
                        project,
                        new CodeSpec.Rules(
                                List.of(),
                                List.of(patterns),
                                excludesDevDependencies ? project : null))
                .pack(scratch.resolve("zip"))
                .names();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ' ',
            value = {
                "** a/.b/c true",
                "./** a true",
                "*.md a.md true",
                "*.md docs/a.md false",
                "**/*.md a.md true",
                "**/*.md docs/a.md true",
                "docs docs/a/b false",
                "docs/ docs/a false",
                "docs docs2/a false",
                "a/**/b a/b true",
                "a/**/b a/x/y/b true",
                "a.?s a.js true",
                "*.{js,ts} a.ts true",
                "*.{js,ts} a.py false",
                "[^a]b ab false",
                "[a-c]b bb true",
                "*.@(js|ts) a.js true",
                "a+b a+b true",
                "a{b a{b true"
            })
    void shouldMatchGlobs(final String glob, final String name, final boolean matches) {
        assertEquals(matches, new Glob(glob).matches(name));
    }

    @Test
    void shouldLetTheLastPatternDecideAndNeverPackTheOutputOfTools() throws IOException {
        for (final String name :
                List.of(
                        "a.js",
                        "lib/b.js",
                        "lib/c.md",
                        ".serverless/d.zip",
                        "lib/.aws-sam/e",
                        ".git/f",
                        ".berth/g")) {
            write(name, "");
        }
        assertEquals(List.of("a.js", "lib/b.js", "lib/c.md"), packed(false, "**"));
        assertEquals(List.of("lib/b.js"), packed(false, "!**", "lib/**", "!**/*.md"));
    }

    @Test
    void shouldLeaveOutOnlyThePackagesThatDevelopmentAloneNeeds() throws IOException {
        write(
                "package.json",
                "{\"dependencies\": {\"web\": \"1\"}, \"devDependencies\": {\"@x/lint\": \"1\"}}");
        write(
                "node_modules/web/package.json",
                "{\"dependencies\": {\"both\": \"1\", \"web\": \"1\"}}");
        write(
                "node_modules/@x/lint/package.json",
                "{\"dependencies\": {\"both\": \"1\", \"rules\": \"1\"}}");
        write("node_modules/both/index.js", "");
        write("node_modules/rules/index.js", "");
        write("node_modules/rules/package.json", "{\"bin\": \"index.js\"}");
        Files.createSymbolicLink(
                Files.createDirectory(project.resolve("node_modules/.bin")).resolve("rules"),
                Path.of("../rules/index.js"));
        assertEquals(
                List.of(
                        "node_modules/both/index.js",
                        "node_modules/web/package.json",
                        "package.json"),
                packed(true));
        assertTrue(packed(true, "./node_modules/rules/**").contains("node_modules/rules/index.js"));
        assertEquals(7, packed(false).size());
    }

    @Test
    void shouldKeepTheLinksOfPnpmAndSkipALinkThatLoops() throws IOException {
        write("node_modules/.pnpm/a@1/node_modules/a/index.js", "");
        Files.createSymbolicLink(
                project.resolve("node_modules/a"), Path.of(".pnpm/a@1/node_modules/a"));
        Files.createSymbolicLink(project.resolve("node_modules/self"), Path.of(".."));
        assertEquals(
                Set.of("node_modules/.pnpm/a@1/node_modules/a/index.js", "node_modules/a"),
                Set.copyOf(packed(true)));
        assertEquals(List.of("node_modules/a/index.js"), packed(true, "!**/.pnpm"));
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldRefusePatternsThatWouldTakeTooLong() {
        final String name = "a".repeat(100);
        for (final String pattern :
                List.of(
                        "*a".repeat(30) + "b",
                        "{a,b}".repeat(30),
                        "(".repeat(500),
                        name + "(|||||||||)".repeat(12) + "b",
                        "a".repeat(2_000))) {
            assertThrows(BadCode.class, () -> new Glob(pattern).matches(name), pattern);
        }
    }

    @Test
    void shouldPackOrRefuseRandomPatternsAndObeyTheLastOnes() throws IOException {
        final long seed = Long.getLong("berth.templates.seed", 34);
        final int rounds = Integer.getInteger("berth.templates.rounds", 300);
        final Random random = new Random(seed);
        final String[] pieces =
                "* ** / a b .js ? [ ] [a-b] [:x:] ^ - { } , {1..3} ( ) !( +( | \\ é % \0 \n \uD83D"
                        .split(" ");
        final List<String> names = List.of("a/a.js", "a/b/a", "a/kept", "a/secret");
        for (final String name : names) {
            write(name, "");
        }
        int refused = 0;
        for (int round = 0; round < rounds; round++) {
            final String pattern =
                    (random.nextBoolean() ? "!a/" : "a/")
                            + random.ints(random.nextInt(9), 0, pieces.length)
                                    .mapToObj(i -> pieces[i])
                                    .collect(Collectors.joining());
            final String context = "seed " + seed + ": " + pattern;
            try {
                final List<String> files = packed(false, pattern, "a/kept", "!**/secret");
                assertTrue(
                        files.contains("a/kept") && names.subList(0, 3).containsAll(files),
                        context);
            } catch (final BadCode ex) {
                assertTrue(ex.getMessage().matches("the pattern '.*"), context);
                refused++;
            } catch (final RuntimeException ex) {
                throw new AssertionError(context, ex);
            }
        }
        assertTrue(refused < rounds / 4, refused + " were refused");
    }
}
