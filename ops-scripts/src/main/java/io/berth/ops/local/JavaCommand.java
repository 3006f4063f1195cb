package io.berth.ops.local;

import io.berth.config.JdkAccess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The command line that runs a class in a JVM like this one: same Java, same class path. */
final class JavaCommand {
    /** Small and quiet: a local cluster is seven JVMs on whatever machine there is. */
    private static final List<String> COMMON =
            List.of(
                    "-XX:+UseSerialGC",
                    "-Xshare:auto",
                    "-XX:-UsePerfData",
                    "-XX:+ExitOnOutOfMemoryError",
                    JdkAccess.FLAG,
                    "--enable-native-access=ALL-UNNAMED",
                    // Can be left out: with it, datagrams are read without garbage, and an event
                    // loop can watch the sockets of a media driver.
                    "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

    /** Names a class-data archive of the jars on the class path. The long tests set it. */
    private static final String CLASS_ARCHIVE = "io.berth.class.archive";

    private JavaCommand() {}

    static List<String> of(
            final List<String> jvmOptions, final String mainClass, final String argument) {
        final List<String> command = new ArrayList<>(inSessionOfItsOwn());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(COMMON);
        command.addAll(jvmOptions);
        command.addAll(classOptions(classPath(), System.getProperty(CLASS_ARCHIVE, "")));
        command.add(mainClass);
        command.add(argument);
        return command;
    }

    /**
     * Ctrl-C in the terminal reaches only the command that started it, which then ends the rest in
     * order. The program runs in the same process, so the pid stays.
     */
    static List<String> inSessionOfItsOwn() {
        final String setsid = "/usr/bin/setsid";
        return Files.isExecutable(Path.of(setsid)) ? List.of(setsid) : List.of();
    }

    /** Has what is started get the processors last, where the system can say so. */
    static List<String> atLowPriority() {
        final String nice = "/usr/bin/nice";
        return Files.isExecutable(Path.of(nice)) ? List.of(nice, "-n", "10") : List.of();
    }

    /**
     * Has the JVM write one line for each garbage collection, and where its heap is; nothing while
     * there is none. A colon and a comma mean something in that option: quotes keep the path whole.
     */
    static String gcLogOption(final Path file) {
        return "-Xlog:gc,gc+heap+coops=debug:file=\"" + file + "\":uptime,level,tags:filecount=0";
    }

    /**
     * Under Surefire the class path of the JVM is a jar of its own; the real one is in a property.
     */
    private static String classPath() {
        return System.getProperty(
                "surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** A JVM uses an archive only if the class path starts with the archive's jars. */
    static List<String> classOptions(final String classPath, final String archive) {
        if (!new File(archive).isFile()) {
            return List.of("-cp", classPath);
        }
        final List<String> entries = new ArrayList<>(List.of(classPath.split(File.pathSeparator)));
        entries.sort(Comparator.comparing(entry -> !entry.endsWith(".jar")));
        return List.of(
                "-XX:SharedArchiveFile=" + archive,
                "-cp",
                String.join(File.pathSeparator, entries));
    }
}
