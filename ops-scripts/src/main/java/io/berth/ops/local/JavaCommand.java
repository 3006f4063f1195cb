package io.berth.ops.local;

import io.berth.config.JdkAccess;
import io.berth.config.OpenJars;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Builds the command line for a child JVM with this JVM's Java and class path. */
final class JavaCommand {
    /** Options that keep each JVM small, because a local cluster runs several on one machine. */
    private static final List<String> COMMON =
            List.of(
                    "-XX:+UseSerialGC",
                    // Otherwise loading classes causes full collections during the first calls.
                    "-XX:MetaspaceSize=128m",
                    // Otherwise the next 15 young collections all copy the long-lived objects.
                    "-XX:MaxTenuringThreshold=1",
                    "-Xshare:auto",
                    "-XX:-UsePerfData",
                    "-XX:+ExitOnOutOfMemoryError");

    /** The heap of a process that has both a worker and a front end. */
    static final List<String> OF_RELAY = List.of("-Xms64m", "-Xmx1536m", "-Xmn32m");

    private static final Path HUGE_PAGE_MODES =
            Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private JavaCommand() {}

    /** {@code home} receives copies of the jars that an update has removed since the first call. */
    static List<String> of(
            final Path home,
            final List<String> jvmOptions,
            final String mainClass,
            final String argument) {
        final List<String> command = new ArrayList<>(inSessionOfItsOwn());
        command.addAll(withModuleOptions());
        command.addAll(COMMON);
        command.addAll(hugePageOptions(HUGE_PAGE_MODES));

        command.addAll(jvmOptions);
        command.addAll(classOptions(classPath(home), ClassArchive.named()));
        command.add(mainClass);
        command.add(argument);
        return command;
    }

    /**
     * Returns the option for huge pages if Linux offers them. A JVM elsewhere would warn or fail.
     */
    static List<String> hugePageOptions(final Path modes) {
        try {
            return Files.readString(modes).contains("[never]")
                    ? List.of()
                    : List.of("-XX:+UseTransparentHugePages");
        } catch (final IOException notOffered) {
            return List.of();
        }
    }

    /** Returns Java with the options in which a JVM must agree with its class-data archive. */
    static List<String> withModuleOptions() {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        // Optional: allows garbage-free datagram reads and polling of driver sockets.
        command.add("--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");
        command.addAll(JdkAccess.optionsFor(Runtime.version()));
        return command;
    }

    /** Returns the distribution's own jars. Optional ones follow them, in other directories. */
    static List<String> jarsOfDistribution() {
        final List<String> entries =
                List.of(System.getProperty("java.class.path").split(File.pathSeparator));
        final String lib = new File(entries.get(0)).getParent();
        return entries.stream()
                .takeWhile(entry -> Objects.equals(lib, new File(entry).getParent()))
                .toList();
    }

    /**
     * Returns the setsid prefix, so that Ctrl-C reaches only the parent command, which then stops
     * its children in order. setsid execs the program, so the pid stays the same.
     */
    static List<String> inSessionOfItsOwn() {
        final String setsid = "/usr/bin/setsid";
        return Files.isExecutable(Path.of(setsid)) ? List.of(setsid) : List.of();
    }

    /** Returns the prefix that lowers a command's CPU priority, if nice is installed. */
    static List<String> atLowPriority() {
        final String nice = "/usr/bin/nice";
        return Files.isExecutable(Path.of(nice)) ? List.of(nice, "-n", "10") : List.of();
    }

    /**
     * Returns the option that logs each garbage collection and the heap's address. The path is
     * quoted because colons and commas are separators in -Xlog.
     */
    static String gcLogOption(final Path file) {
        return "-Xlog:gc,gc+heap+coops=debug:file=\""
                + file
                + "\":uptime,timenanos,level,tags:filecount=0";
    }

    private static String classPath(final Path home) {
        try {
            return OpenJars.classPath(home.resolve("lib"));
        } catch (final IOException ex) {
            throw new Failure(
                    "Berth was updated, and its previous jars cannot be copied to %s (%s): start the cluster again"
                            .formatted(home, Errors.reason(ex)),
                    ex);
        }
    }

    /** Puts jars first: a JVM uses a class-data archive only if its jars start the class path. */
    static List<String> classOptions(final String classPath, final Optional<ClassArchive> archive) {
        if (archive.isEmpty()) {
            return List.of("-cp", classPath);
        }
        final List<String> entries = new ArrayList<>(List.of(classPath.split(File.pathSeparator)));
        entries.sort(Comparator.comparing(entry -> !entry.endsWith(".jar")));
        final List<String> options = new ArrayList<>(archive.get().options());
        options.addAll(List.of("-cp", String.join(File.pathSeparator, entries)));
        return options;
    }
}
