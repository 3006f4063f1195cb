package io.berth.worker.sandbox;

import io.berth.testing.Zip;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles sources and packs them into a jar, as whoever writes a function would. */
public final class JarMaker {
    private JarMaker() {}

    /**
     * @return the jar of one class {@code example.<name>} with the given source.
     */
    public static Path jar(final Path directory, final String name, final String source) {
        try {
            final Path sourceFile =
                    Files.createDirectories(directory.resolve(name + "-src"))
                            .resolve(name + ".java");
            final Path classes = Files.createDirectories(directory.resolve(name + "-classes"));
            Files.writeString(sourceFile, source);
            final int exit =
                    ToolProvider.getSystemJavaCompiler()
                            .run(
                                    null,
                                    null,
                                    null,
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    "-d",
                                    classes.toString(),
                                    sourceFile.toString());
            if (exit != 0) {
                throw new IllegalArgumentException("source of " + name + " does not compile");
            }
            return pack(classes, directory.resolve(name + ".jar"));
        } catch (final IOException problem) {
            throw new IllegalStateException(problem);
        }
    }

    private static Path pack(final Path classes, final Path jar) throws IOException {
        final Zip zip = new Zip();
        try (Stream<Path> files = Files.walk(classes)) {
            files.filter(Files::isRegularFile)
                    .sorted()
                    .forEach(file -> zip.add(classes.relativize(file).toString(), file));
        }
        return zip.writeTo(jar);
    }
}
