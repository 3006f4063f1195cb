package io.berth.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hygiene of every file that the repository tracks. */
class RepositoryTidyTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final long MAX_BYTES = 500_000;

    /** Made by others and kept as they are. */
    private static final Set<String> FOREIGN = Set.of("mvnw", "mvnw.cmd", "LICENSE");

    private static final Set<String> NOT_TRACKED =
            Set.of(".git", ".berth", "target", "node_modules");
    private static final Pattern BINARY = Pattern.compile(".*\\.(gz|xz|zip|jar|png|hlog|cbor)");

    /** Searching every line for a pattern is slow, so only lines with one of the hints are. */
    private record Rule(String complaint, String pattern, String... hints) {
        boolean isBrokenBy(final String line) {
            for (final String hint : hints) {
                if (line.contains(hint)) {
                    return Pattern.compile(pattern).matcher(line).find();
                }
            }
            return false;
        }
    }

    private static final List<Rule> LINE_RULES =
            List.of(
                    new Rule("a tab", "\t", "\t"),
                    new Rule(
                            "white space at the end",
                            "\\s\n",
                            " \n",
                            "\t\n",
                            "\r\n",
                            "\f\n",
                            "\013\n"),
                    new Rule("a carriage return", "\r", "\r"),
                    new Rule(
                            "work that is not done",
                            "\\b(TO" + "DO|FIX" + "ME)\\b",
                            "TO" + "DO",
                            "FIX" + "ME"),
                    new Rule("a conflict marker", "^(<{7}|>{7}) ", "<<< ", ">>> "),
                    new Rule(
                            "the path of one machine",
                            "(?<![\\w.*-])/(ro" + "ot|wo" + "rk|home/\\w+|Us" + "ers/\\w+)/",
                            "/root",
                            "/work",
                            "/home",
                            "/Users"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a\tb",
                "a ",
                "a\rb",
                "// TO" + "DO",
                "<<<" + "<<<< a",
                "cd /ho" + "me/ann/"
            })
    void shouldComplainOfALineThatBreaksARule(final String line) {
        final List<String> complaints = new ArrayList<>();
        checkText("file", "fine\n" + line + "\n", complaints);

        assertEquals(
                List.of("file:2"), complaints.stream().map(one -> one.split(": ")[0]).toList());
    }

    @Test
    void shouldKeepTheRulesOfTheRepositoryInEveryTrackedFile()
            throws IOException, InterruptedException {
        final List<String> complaints = new ArrayList<>();
        final List<String> files = trackedFiles();
        assertFalse(files.isEmpty(), "nothing to look at");
        for (final String file : files) {
            check(file, complaints);
        }
        assertEquals(List.of(), complaints);
    }

    private static void check(final String file, final List<String> complaints) throws IOException {
        final Path path = ROOT.resolve(file);
        if (!Files.isRegularFile(path)) {
            return;
        }
        if (Files.size(path) > MAX_BYTES) {
            complaints.add(file + ": larger than " + MAX_BYTES + " bytes");
        }
        if (FOREIGN.contains(file) || BINARY.matcher(file).matches()) {
            return;
        }
        final String text;
        try {
            text = Files.readString(path);
        } catch (final CharacterCodingException notText) {
            complaints.add(file + ": not UTF-8 text");
            return;
        }
        checkText(file, text, complaints);
    }

    private static void checkText(
            final String file, final String text, final List<String> complaints) {
        if (!text.isEmpty() && !text.endsWith("\n")) {
            complaints.add(file + ": no line feed at its end");
        }
        if (isBashScript(text) && !text.contains("set -euo pipefail")) {
            complaints.add(file + ": a script without set -euo pipefail");
        }
        final String[] lines = text.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            final String line = lines[i] + "\n";
            for (final Rule rule : LINE_RULES) {
                if (rule.isBrokenBy(line)) {
                    complaints.add(file + ":" + (i + 1) + ": " + rule.complaint);
                }
            }
        }
    }

    private static boolean isBashScript(final String text) {
        return text.startsWith("#!") && text.lines().findFirst().orElse("").contains("bash");
    }

    /** As git has them; all but build output where this is no git checkout. */
    static List<String> trackedFiles() throws IOException, InterruptedException {
        if (!Files.exists(ROOT.resolve(".git"))) {
            return walk();
        }
        return Arrays.asList(Program.of("git ls-files -z").in(ROOT).ok().split("\0"));
    }

    private static List<String> walk() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT)) {
            return files.filter(Files::isRegularFile)
                    .map(ROOT::relativize)
                    .filter(
                            file ->
                                    Stream.iterate(file, path -> path != null, Path::getParent)
                                            .noneMatch(
                                                    part ->
                                                            NOT_TRACKED.contains(
                                                                    part.getFileName().toString())))
                    .map(Path::toString)
                    .toList();
        }
    }

    @Test
    void shouldHaveAtMostElevenDirectoriesAtTheTop() throws IOException, InterruptedException {
        final List<String> top =
                trackedFiles().stream()
                        .filter(file -> file.matches("[^.].*/.*"))
                        .map(file -> file.split("/")[0])
                        .distinct()
                        .toList();
        assertTrue(top.size() <= 11, top::toString);
    }
}
