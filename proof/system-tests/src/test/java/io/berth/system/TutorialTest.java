package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.warmup.WarmUpSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the {@code sh} blocks of the tutorial in one shell. Each line of a {@code text} block must
 * occur in the output of the block before it; an ellipsis stands for any text.
 */
@Tag("long")
@Timeout(300)
class TutorialTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(sh|text)\n(.*?)^```$");

    @TempDir private Path dir;

    @AfterEach
    void stopClusterOfAFailedRun() throws IOException {
        try (Stream<Path> entries = Files.list(dir)) {
            entries.map(entry -> entry.resolve(".berth"))
                    .filter(Files::isDirectory)
                    .forEach(cluster -> Said.run("cluster stop --dir", cluster));
        }
    }

    @Test
    void shouldPrintWhatThePageShows() throws Exception {
        Installed.program("node");
        Installed.program("curl");
        assumeTrue(Files.exists(ROOT.resolve("node_modules/ms")), "npm ci has not been run");
        writePrograms();
        Files.createSymbolicLink(dir.resolve("examples"), ROOT.resolve("examples"));
        final String page = Files.readString(ROOT.resolve("docs/start/tutorial.md"));
        final StringBuilder script = new StringBuilder("set -euo pipefail\n");
        final Map<Path, String> expected = new LinkedHashMap<>();
        Path output = null;
        for (final MatchResult block : BLOCK.matcher(page).results().toList()) {
            if (block.group(1).equals("sh")) {
                output = dir.resolve("output-" + block.start());
                script.append("{\n%s} >'%s'\n".formatted(block.group(2), output));
            } else {
                expected.put(output, block.group(2));
            }
        }
        assertEquals(7, expected.size(), "outputs that the page shows");

        run(script.toString());

        for (final Map.Entry<Path, String> step : expected.entrySet()) {
            final String printed = Files.readString(step.getKey());
            for (final String line : step.getValue().lines().toList()) {
                assertTrue(pattern(line).matcher(printed).find(), line + " is not in:\n" + printed);
            }
        }
    }

    private static Pattern pattern(final String line) {
        return Pattern.compile(
                Stream.of(line.split(" ?… ?"))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")));
    }

    /** A {@code berth} that runs the classes under test, and an {@code npm} that works offline. */
    private void writePrograms() throws IOException {
        writeProgram(
                "berth",
                BerthProcess.of(dir).command().stream()
                        .collect(Collectors.joining("' '", "exec '", "' \"$@\"")));
        writeProgram(
                "npm",
                "[ \"$1 $2\" = 'install --prefix' ] && mkdir \"$3/node_modules\" &&"
                        + " cp -RL '%s/node_modules/'\"$4\" \"$3/node_modules\"".formatted(ROOT));
    }

    private void writeProgram(final String name, final String command) throws IOException {
        final Path file = Files.createDirectories(dir.resolve("ops-scripts")).resolve(name);
        Files.write(file, List.of("#!/bin/sh", command));
        assertTrue(file.toFile().setExecutable(true));
    }

    private void run(final String script) throws Exception {
        final Path errors = dir.resolve("errors");
        final ProcessBuilder builder =
                new ProcessBuilder("bash", "-xc", script)
                        .directory(dir.toFile())
                        .redirectError(errors.toFile());
        builder.environment()
                .keySet()
                .removeIf(
                        name ->
                                name.startsWith("BERTH_")
                                        && !name.equals(WarmUpSettings.CALLS_VARIABLE));
        builder.environment().put("TMPDIR", dir.toString());
        final Process shell = builder.start();
        try {
            assertEquals(0, shell.waitFor(), Files.readString(errors));
        } finally {
            shell.destroyForcibly();
        }
    }
}
