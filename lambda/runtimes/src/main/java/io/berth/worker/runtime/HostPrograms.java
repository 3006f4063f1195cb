package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.code.FileTrees;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds and runs programs on the worker's host. */
public final class HostPrograms {
    private static final int LIMIT_S = 30;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

    /** Orders texts by the numbers in them, so that 3.9 comes before 3.10. */
    static final Comparator<String> BY_VERSION =
            Comparator.comparing(
                    text ->
                            NUMBER.matcher(text)
                                    .replaceAll(
                                            number ->
                                                    "0".repeat(9 - number.group().length())
                                                            + number.group()));

    private HostPrograms() {}

    /** Returns all executables with this name on PATH. */
    public static List<Path> onPath(final String name) {
        return Subprocess.find(searchPath(), name).toList();
    }

    /**
     * Returns the executables on PATH whose names match. Shims are skipped, because a version
     * manager has one for each version, but only the selected one works.
     */
    static List<Path> matchingOnPath(final String regex) {
        final Pattern name = Pattern.compile(regex);
        final List<Path> found = new ArrayList<>();
        for (final Path directory : Subprocess.directories(searchPath())) {
            final String[] names = directory.endsWith("shims") ? null : directory.toFile().list();
            Stream.of(names == null ? new String[0] : names)
                    .filter(name.asMatchPredicate())
                    .map(directory::resolve)
                    .filter(Subprocess::isProgram)
                    .forEach(found::add);
        }
        return found;
    }

    private static String searchPath() {
        return System.getenv().getOrDefault("PATH", "/usr/bin");
    }

    /**
     * Returns a directory under the path in an environment variable, or else in the user's home.
     */
    static String under(final String variable, final String inHome, final String directory) {
        final String home = System.getProperty("user.home");
        return System.getenv().getOrDefault(variable, home + "/" + inHome) + "/" + directory;
    }

    /** Returns {@code bin/NAME} of each installation in these directories, the newest first. */
    static List<Path> installedIn(final String name, final String... directories) {
        return Stream.of(directories)
                .flatMap(Subprocess::absolute)
                .flatMap(directory -> list(directory).stream())
                .sorted(
                        Comparator.comparing(
                                home -> home.getFileName().toString(), BY_VERSION.reversed()))
                .map(home -> home.resolve("bin").resolve(name))
                .filter(Subprocess::isProgram)
                .toList();
    }

    /** Returns the entries of a directory, or none if it cannot be read. */
    static List<Path> list(final Path directory) {
        try {
            return FileTrees.list(directory);
        } catch (final IOException unreadable) {
            return List.of();
        }
    }

    /** Follows links, or returns the path as it is if it leads nowhere. */
    static Path real(final Path path) {
        try {
            return path.toRealPath();
        } catch (final IOException missing) {
            return path;
        }
    }

    /** Returns the start of a file, with one character for each byte. */
    static String head(final Path file, final int bytes) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return new String(content.readNBytes(bytes), ISO_8859_1);
        }
    }

    /** Runs a command and returns its output, whatever its exit code. */
    public static String run(final String... command) throws IOException {
        final Subprocess result =
                Subprocess.run(
                        new ProcessBuilder(command).redirectErrorStream(true),
                        "",
                        Duration.ofSeconds(LIMIT_S));
        if (result.timedOut()) {
            throw new IOException(command[0] + " did not answer within " + LIMIT_S + " s");
        }
        return result.output();
    }

    /** Runs a command and returns the rest of each line that has the prefix; fails if none has. */
    static List<String> ask(final String prefix, final String... command) throws IOException {
        final String output = run(command);
        final List<String> answers =
                output.lines()
                        .map(String::strip)
                        .filter(line -> line.startsWith(prefix))
                        .map(line -> line.substring(prefix.length()))
                        .toList();
        if (answers.isEmpty()) {
            throw new IOException(command[0] + " does not work: " + output.strip());
        }
        return answers;
    }
}
