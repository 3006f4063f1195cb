package io.berth.system;

import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Creates a class-data archive of the classes that the processes of a cluster load. The build runs
 * it before the long tests, which start hundreds of JVMs: each then needs half the CPU time to
 * start. The distribution's tests and the fast tests run without it.
 */
public final class ClassArchive {
    /** These must match the options of a local cluster's JVMs, or newer JDKs log the difference. */
    private static final List<String> MODULE_OPTIONS =
            List.of(
                    "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                    "--enable-native-access=ALL-UNNAMED",
                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private ClassArchive() {}

    /** Takes the path of the archive as its one argument. */
    public static void main(final String... args) throws IOException, InterruptedException {
        final Path archive = Path.of(args[0]).toAbsolutePath();
        final Path directory = Files.createDirectories(archive.getParent());
        if (isUsable(archive)) {
            return;
        }
        Files.deleteIfExists(archive);
        final Path classes = Files.write(directory.resolve("all.txt"), loadedClasses(directory));
        final Path log = directory.resolve("dump.log");

        final List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.addAll(MODULE_OPTIONS);
        command.addAll(
                List.of(
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + classes,
                        "-XX:SharedArchiveFile=" + archive,
                        "-cp",
                        jars()));
        final Process dump =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        if (dump.waitFor() != 0) {
            Files.deleteIfExists(archive);
            System.out.println(
                    "The tests run more slowly without a class-data archive; see " + log);
        }
    }

    /** A JVM refuses the archive of another JVM, or of jars that have changed since. */
    private static boolean isUsable(final Path archive) throws IOException, InterruptedException {
        final String option = "-XX:SharedArchiveFile=" + archive;
        final Process trial =
                new ProcessBuilder(JAVA, "-Xshare:on", option, "-cp", jars(), "-version")
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return trial.waitFor() == 0;
    }

    private static Set<String> loadedClasses(final Path directory) throws IOException {
        final String option = "-XX:DumpLoadedClassList=";
        final List<Path> lists =
                Stream.of("node.txt", "worker.txt", "front-end.txt", "event-store.txt")
                        .map(directory::resolve)
                        .toList();
        final LocalClusterContext context =
                new LocalClusterContext()
                        .nodes(1)
                        .workers(1)
                        .frontEnds(1)
                        .eventMembers(1)
                        .nodeJvmOption(option + lists.get(0))
                        .workerJvmOption(option + lists.get(1))
                        .frontEndJvmOption(option + lists.get(2))
                        .eventJvmOption(option + lists.get(3));
        try (LocalCluster cluster = LocalCluster.create(context)) {
            new ClusterStarter(cluster, line -> {}).start();
        }
        final Set<String> classes = new LinkedHashSet<>();
        for (final Path list : lists) {
            // An id is valid only within its own list, and only other class loaders name a source.
            Files.readAllLines(list).stream()
                    .filter(line -> !line.contains(" source: "))
                    .forEach(line -> classes.add(line.replaceFirst(" id: .*", "")));
        }
        return classes;
    }

    private static String jars() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar"))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
