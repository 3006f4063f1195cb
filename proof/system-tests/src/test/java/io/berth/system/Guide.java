package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.warmup.WarmUpSettings;
import io.berth.config.JdkAccess;
import io.berth.ops.local.LocalCluster;
import io.berth.testing.Berth;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the {@code sh} blocks of a page of the manual in one shell, and compares what they print.
 *
 * <p>The lines of a {@code text} block must occur, in their order, in the output or the errors of
 * the {@code sh} block before it. An ellipsis stands for any text within a line, and spaces for any
 * number of them. Every command must succeed, so write {@code COMMAND || echo "exit code $?"} for
 * one that fails. Blocks in other languages, such as {@code yaml} or {@code bash}, are ignored.
 *
 * <p>The shell starts in the test's directory, and its {@code berth} runs the classes under test.
 * Closing the guide stops the shell's jobs and the clusters in that directory.
 */
public final class Guide implements AutoCloseable {
    /** The root of the repository. */
    public static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|text)\n(.*?)^```$");

    private static final Pattern FILE =
            Pattern.compile("(?ms)`([\\w./]+)`:\n\n```\\w+\n(.*?)^```$");

    private final Path directory;
    private final Path programs;
    private final Map<String, String> variables = new HashMap<>();
    private final FreePorts ports = new FreePorts();
    private String page;

    /** {@code page} is a path in the repository, and {@code directory} is an empty one. */
    public Guide(final String page, final Path directory) throws IOException {
        this.page = Files.readString(ROOT.resolve(page));
        this.directory = directory;
        programs = Files.createDirectories(directory.resolve(".programs"));
        final String arguments = String.join("' '", Berth.childArguments(directory));
        program(
                "berth",
                "exec '%s/bin/java' %s -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s' '%s' \"$@\""
                        .formatted(
                                System.getProperty("java.home"),
                                JdkAccess.FLAG,
                                CLASS_PATH,
                                arguments));
    }

    /** Puts a shell script on the path, for example in place of a program that needs a network. */
    public Guide program(final String name, final String script) throws IOException {
        final Path file = Files.write(programs.resolve(name), List.of("#!/bin/sh", script));
        assertTrue(file.toFile().setExecutable(true));
        return this;
    }

    /** Puts a copy of a script on the path, beside {@code berth}. */
    public void copyProgram(final Path script) throws IOException {
        Files.copy(
                script, programs.resolve(script.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }

    /** Sets an environment variable of the shell. */
    public Guide variable(final String name, final String value) {
        variables.put(name, value);
        return this;
    }

    /** Replaces a text in the commands and in the outputs that the page shows. */
    public Guide replace(final String shown, final String used) {
        assertTrue(page.contains(shown), "the page does not have " + shown);
        page = page.replace(shown, used);
        return this;
    }

    /** Replaces each of these numbers with a free port. */
    public Guide freePorts(final int... shown) {
        for (final int port : shown) {
            page = page.replaceAll("\\b" + port + "\\b", String.valueOf(ports.next()));
        }
        return this;
    }

    /**
     * Writes each block that follows a file name and a colon, as in {@code `pom.xml`:}, into that
     * file.
     */
    public Guide withFiles() throws IOException {
        for (final MatchResult block : FILE.matcher(page).results().toList()) {
            final Path file = directory.resolve(block.group(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, block.group(2));
        }
        return this;
    }

    /** Runs the page, which must show this many outputs, so that none is overlooked. */
    public void run(final int outputs) throws IOException {
        final StringBuilder script = new StringBuilder();
        final Map<Path, String> expected = new LinkedHashMap<>();
        Path output = null;
        for (final MatchResult block : BLOCK.matcher(page).results().toList()) {
            if (block.group(1).equals("sh")) {
                output = directory.resolve(".output-" + block.start());
                script.append(
                        "OUTPUT_OF_BLOCK='%s'\n{\n%s} >'%1$s' 2>&1\n"
                                .formatted(output, block.group(2)));
            } else {
                expected.put(output, block.group(2));
            }
        }
        assertEquals(outputs, expected.size(), "outputs that the page shows");
        runInShell(script.toString());
        for (final Map.Entry<Path, String> step : expected.entrySet()) {
            assertShows(step.getValue(), Files.readString(step.getKey()));
        }
    }

    static void assertShows(final String shown, final String printed) {
        int from = 0;
        for (final String line : shown.lines().filter(one -> !one.isBlank()).toList()) {
            final Matcher matcher = patternOf(line).matcher(printed);
            assertTrue(matcher.find(from), line + " is missing or out of order in:\n" + printed);
            from = matcher.end();
        }
    }

    private static Pattern patternOf(final String line) {
        return Pattern.compile(
                Stream.of(line.strip().split(" *… *"))
                        .map(
                                part ->
                                        Stream.of(part.split(" +"))
                                                .map(Pattern::quote)
                                                .collect(Collectors.joining(" +")))
                        .collect(Collectors.joining(".*?")));
    }

    private void runInShell(final String script) {
        // The trace has a descriptor of its own, so that it cannot pass for a command's output.
        final String prologue =
                """
                exec 9>&1
                BASH_XTRACEFD=9
                trap 'set +x; cat "$OUTPUT_OF_BLOCK" >&9; kill $(jobs -p) 2>/dev/null || true' EXIT
                set -euxo pipefail
                """;
        final Output shell =
                Program.of("bash -c", prologue + script)
                        .in(directory)
                        .environment(this::setVariables)
                        .within(Duration.ofMinutes(10))
                        .run();
        assertEquals(0, shell.code(), shell.text());
    }

    private void setVariables(final Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(
                        name ->
                                name.startsWith("BERTH_")
                                        && !name.equals(WarmUpSettings.CALLS_VARIABLE));
        environment.put("TMPDIR", directory.toString());
        environment.put("PATH", programs + ":" + environment.get("PATH"));
        environment.putAll(variables);
    }

    @Override
    public void close() throws IOException {
        final List<Path> clusters;
        try (Stream<Path> folders = Files.list(directory)) {
            clusters =
                    Stream.concat(Stream.of(directory), folders)
                            .flatMap(folder -> Stream.of(folder, folder.resolve(".berth")))
                            .filter(LocalCluster::isIn)
                            .distinct()
                            .toList();
        }
        clusters.forEach(cluster -> BERTH.run("cluster stop --dir", cluster));
    }
}
