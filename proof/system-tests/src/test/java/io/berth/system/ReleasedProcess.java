package io.berth.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The main class of a process that runs a release. After {@link #update} the process runs this
 * version from its next start.
 */
public final class ReleasedProcess {
    /** The system property that names the release by its commit. */
    static final String COMMIT = "released.commit";

    private static final String UPDATED = "updated";

    private ReleasedProcess() {}

    /**
     * @param args the path of the settings file, whose name gives the kind of process.
     */
    public static void main(final String... args) throws Exception {
        final Path properties = Path.of(args[0]);
        final Path other = properties.resolveSibling(COMMIT);
        final ClassLoader loader =
                Files.exists(properties.resolveSibling(UPDATED))
                        ? ReleasedProcess.class.getClassLoader()
                        : Released.ofCommit(
                                        Files.exists(other)
                                                ? Files.readString(other)
                                                : System.getProperty(COMMIT))
                                .load(properties.getParent());
        final String main =
                switch (properties.getFileName().toString()) {
                    case "node.properties" -> "io.berth.node.BerthNode";
                    case "worker.properties" -> "io.berth.worker.BerthWorker";
                    case "events.properties" -> "io.berth.events.member.BerthEventStore";
                    default -> "io.berth.front.BerthFrontEnd";
                };
        Thread.currentThread().setContextClassLoader(loader);
        loader.loadClass(main).getMethod("main", String[].class).invoke(null, (Object) args);
    }

    /**
     * @param directory of the process.
     */
    static void update(final Path directory) {
        try {
            Files.createFile(directory.resolve(UPDATED));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Has the process in this directory run another release from its next start. */
    static void switchTo(final Released release, final Path directory) throws IOException {
        Files.writeString(directory.resolve(COMMIT), release.commit());
    }

    /** Has the process in this directory run the release again from its next start. */
    static void rollBack(final Path directory) throws IOException {
        Files.delete(directory.resolve(UPDATED));
    }
}
