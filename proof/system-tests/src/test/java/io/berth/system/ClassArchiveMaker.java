package io.berth.system;

import io.berth.ops.local.ClassArchive;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates the {@link ClassArchive} of the long tests, which start hundreds of JVMs. The build runs
 * it before them. The fast tests run without an archive.
 */
public final class ClassArchiveMaker {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private ClassArchiveMaker() {}

    /** Takes the path of the archive as its one argument. */
    public static void main(final String... args) throws IOException, InterruptedException {
        final Path archive = Path.of(args[0]).toAbsolutePath();
        Files.createDirectories(archive.getParent());
        final List<String> jars =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> entry.endsWith(".jar"))
                        .toList();
        if (isUsable(archive, String.join(File.pathSeparator, jars))) {
            return;
        }
        Files.deleteIfExists(archive);
        System.setProperty("io.berth.class.archive", archive.toString());
        final LocalClusterContext context =
                new LocalClusterContext().nodes(1).workers(1).frontEnds(1).eventMembers(1);
        try (LocalCluster cluster = LocalCluster.create(context)) {
            new ClusterStarter(cluster, line -> {}).start();
        }
        ClassArchive.named().orElseThrow().makeIfListed(jars, line -> {});
        if (archive.toFile().length() == 0) {
            System.out.println("The tests run more slowly without a class-data archive.");
        }
    }

    /** A JVM refuses the archive of another JVM, or of jars that have changed since. */
    private static boolean isUsable(final Path archive, final String jars)
            throws IOException, InterruptedException {
        final String option = "-XX:SharedArchiveFile=" + archive;
        final Process trial =
                new ProcessBuilder(JAVA, "-Xshare:on", option, "-cp", jars, "-version")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return trial.waitFor() == 0;
    }
}
