package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.code.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the JDK for a function's version of Java. */
final class Jdks {
    /** The version for a function that names none, which every worker has. */
    private static final int DEFAULT_VERSION = 17;

    private Jdks() {}

    /**
     * Returns the oldest JDK that can compile for the version, because a project that names no
     * release gets class files for the JDK's own. Of equal ones, {@code JAVA_HOME} wins.
     */
    static Optional<Path> oldestFor(final String version, final Tools tools) throws IOException {
        final List<Path> homes = new ArrayList<>();
        final String own = tools.environment().getOrDefault("JAVA_HOME", "");
        if (!own.isEmpty()) {
            homes.add(Path.of(own));
        }
        final Optional<Path> compiler = tools.find("javac");
        if (compiler.isPresent()) {
            homes.add(compiler.get().toRealPath().getParent().resolve("..").normalize());
        }
        homes.add(Path.of(System.getProperty("java.home")));
        homes.addAll(FileTrees.list(Path.of("/usr/lib/jvm")).stream().sorted().toList());
        final int wanted = version.isEmpty() ? DEFAULT_VERSION : Integer.parseInt(version);
        Path best = null;
        int bestVersion = Integer.MAX_VALUE;
        for (final Path home : homes) {
            final int found = versionOf(home);
            if (found >= wanted && found < bestVersion) {
                best = home;
                bestVersion = found;
            }
        }
        return Optional.ofNullable(best);
    }

    private static int versionOf(final Path home) throws IOException {
        final String version =
                SourceIndex.text(home.resolve("release"))
                        .lines()
                        .filter(line -> line.startsWith("JAVA_VERSION="))
                        .map(FunctionRuntime.JAVA::versionIn)
                        .findFirst()
                        .orElse("");
        return version.isEmpty() || !Files.isExecutable(home.resolve("bin/javac"))
                ? 0
                : Integer.parseInt(version);
    }
}
