package io.berth.system;

import io.berth.ops.ProofCommand;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/**
 * Writes the lists of a release. {@code config/record-release} compiles it against that release's
 * jars, so it and the classes that it uses must do without test libraries.
 */
final class SurfaceRecorder {
    private static final Pattern KEY = Pattern.compile("\\bberth(\\.[a-z0-9]+)+");

    /** The folder of 0.4, the last release whose test and benchmark tools are stable. */
    private static final String LAST_WITH_STABLE_TOOLS = "8db930cf";

    private SurfaceRecorder() {}

    /**
     * @param args the unpacked distribution, its client jar, and the folder of the fixtures. The
     *     folder's {@code routes.txt} must list the requests; their answers are filled in.
     */
    public static void main(final String... args) throws Exception {
        final Path folder = Path.of(args[2]);
        Files.write(folder.resolve("api.txt"), ApiSurface.members(Path.of(args[1])));
        Files.write(folder.resolve("commands.txt"), stableCommands(folder));
        final Set<String> keys = documentedKeys(Path.of(args[0]));
        Files.write(folder.resolve("settings.txt"), OperatorSurface.settings(kind -> keys));
        try (HttpSurface servers = new HttpSurface(true)) {
            servers.start();
            recordAnswers(servers, folder.resolve("routes.txt"));
            Files.write(folder.resolve("metrics.txt"), servers.metrics());
        }
    }

    /** Omits the commands and flags that the tools under "Test and measure" gained after 0.4. */
    private static Set<String> stableCommands(final Path folder) throws Exception {
        final Set<String> commands = OperatorSurface.commands();
        if (!folder.endsWith(LAST_WITH_STABLE_TOOLS)) {
            final List<String> stable =
                    Files.readAllLines(
                            folder.resolveSibling(LAST_WITH_STABLE_TOOLS).resolve("commands.txt"));
            ServiceLoader.load(ProofCommand.class).stream()
                    .map(tool -> tool.type().getAnnotation(Command.class).name())
                    .filter(name -> !name.equals("demo"))
                    .forEach(
                            name ->
                                    commands.removeIf(
                                            line ->
                                                    (line + ' ').startsWith("berth " + name + ' ')
                                                            && !stable.contains(line)));
        }
        return commands;
    }

    private static void recordAnswers(final HttpSurface servers, final Path file)
            throws IOException, InterruptedException {
        final List<String> lines = new ArrayList<>();
        for (final String line : Files.readAllLines(file)) {
            if (line.startsWith("#")) {
                lines.add(line);
                continue;
            }
            final String route = line.split(HttpSurface.ARROW)[0];
            final String answer = servers.answerTo(route);
            if (HttpSurface.NO_ROUTE.equals(answer)) {
                throw new IllegalStateException("the release has no route " + route);
            }
            lines.add(route + HttpSurface.ARROW + answer);
        }
        Files.write(file, lines);
    }

    /** Returns every word of the documentation and the example files that looks like a key. */
    private static Set<String> documentedKeys(final Path distribution) throws IOException {
        final Set<String> keys = new TreeSet<>();
        for (final String directory : List.of("docs", "conf")) {
            try (Stream<Path> files = Files.walk(distribution.resolve(directory))) {
                for (final Path file : files.filter(Files::isRegularFile).toList()) {
                    // The manual also has images, and every byte is valid in this character set.
                    KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(key -> keys.add(key.group()));
                }
            }
        }
        return keys;
    }
}
