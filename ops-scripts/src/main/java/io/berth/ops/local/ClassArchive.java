package io.berth.ops.local;

import io.berth.storage.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The class-data archive of a local cluster's JVMs, which shortens their start. Until it exists,
 * each JVM lists the classes that it loads, and the next start makes it from the lists. An empty
 * archive records a failure. {@code bin/berth} deletes an archive that is out of date.
 */
public final class ClassArchive {
    private static final String PROPERTY = "io.berth.class.archive";
    private static final String LIST = ".classes";
    private static final String DRAFT = "\\d{1,9}\\.(list|part)";

    /** Without this limit, a process that keeps crashing would fill the disk with lists. */
    private static final int MAX_LISTS = 16;

    /** Lists without this class come from a cluster that had no worker, or did not start. */
    private static final String OF_A_WHOLE_CLUSTER = "io/berth/worker/WorkerAgent";

    /** An archive takes about 70 MB, and must not take the last space from the cluster's data. */
    private static final long MIN_FREE_BYTES = 256 << 20;

    private final Path file;

    ClassArchive(final Path file) {
        this.file = file.toAbsolutePath();
    }

    /** Returns the archive that this JVM's launcher has named, which need not exist yet. */
    public static Optional<ClassArchive> named() {
        return Optional.of(System.getProperty(PROPERTY, ""))
                .filter(name -> !name.isEmpty())
                .map(name -> new ClassArchive(Path.of(name)));
    }

    /**
     * Keeps this JVM from preparing a missing archive, which does not pay for a command that is
     * rarely repeated.
     */
    public static void neverMake() {
        if (named().filter(archive -> !Files.exists(archive.file)).isPresent()) {
            System.clearProperty(PROPERTY);
        }
    }

    /** Returns the options with which a JVM uses the archive, or lists its classes for it. */
    List<String> options() {
        if (file.toFile().length() > 0) {
            // A JVM that moves the archive to a random address needs its own copy of every page.
            return List.of(
                    "-XX:SharedArchiveFile=" + file,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0");
        }
        return Files.exists(file) || lists().size() >= MAX_LISTS
                ? List.of()
                : List.of("-XX:DumpLoadedClassList=" + file + ".%p" + LIST);
    }

    /** Makes the archive for this JVM's jars at a low priority, if there are lists. */
    public void makeInBackground() {
        make(JavaCommand.atLowPriority(), JavaCommand.jarsOfDistribution(), line -> {});
    }

    /** Makes the archive for a class path that begins with these jars, if there are lists. */
    public void makeIfListed(final List<String> jars, final Consumer<String> progress) {
        make(List.of(), jars, progress);
    }

    private void make(
            final List<String> launcher, final List<String> jars, final Consumer<String> progress) {
        final List<Path> lists = lists();
        try {
            Files.createDirectories(file.getParent());
            deleteAbandonedDrafts();
            final Set<String> classes = merged(lists);
            if (!Files.exists(file) && classes.contains(OF_A_WHOLE_CLUSTER) && hasSpace()) {
                progress.accept(
                        "archiving classes, so that clusters start sooner; this is done once");
                dump(launcher, classes, jars);
            }
        } catch (final IOException ex) {
            // The cluster only starts more slowly without the archive.
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        lists.forEach(list -> list.toFile().delete());
    }

    private boolean hasSpace() {
        return file.getParent().toFile().getUsableSpace() >= MIN_FREE_BYTES;
    }

    /** A command that is killed during its dump leaves files that are named after its pid. */
    private void deleteAbandonedDrafts() throws IOException {
        for (final Path draft : siblings(DRAFT)) {
            final String pid = draft.toString().substring(file.toString().length()).split("\\.")[1];
            if (ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
                Files.deleteIfExists(draft);
            }
        }
    }

    private static Set<String> merged(final List<Path> lists) throws IOException {
        final Set<String> classes = new LinkedHashSet<>();
        for (final Path list : lists) {
            final String text = new String(Files.readAllBytes(list), StandardCharsets.UTF_8);
            // A killed JVM may have left half a line. An ID is valid only within its own list,
            // and only other class loaders name a source.
            text.substring(0, text.lastIndexOf('\n') + 1)
                    .lines()
                    .filter(line -> !line.contains(" source: "))
                    .forEach(line -> classes.add(line.replaceFirst(" id: .*", "")));
        }
        return classes;
    }

    private void dump(
            final List<String> launcher, final Set<String> classes, final List<String> jars)
            throws IOException, InterruptedException {
        final String prefix = file + "." + ProcessHandle.current().pid();
        final Path list = Path.of(prefix + ".list");
        final Path part = Path.of(prefix + ".part");
        try {
            Files.write(list, classes);
            final List<String> command = new ArrayList<>(launcher);
            command.addAll(JavaCommand.withModuleOptions());
            command.addAll(
                    List.of(
                            "-Xmx512m",
                            "-XX:+UseSerialGC",
                            "-Xshare:dump",
                            "-XX:SharedClassListFile=" + list,
                            "-XX:SharedArchiveFile=" + part,
                            "-cp",
                            String.join(File.pathSeparator, jars)));
            final Process dump =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (dump.waitFor() == 0) {
                DurableFiles.rename(part, file);
            } else {
                Files.createFile(file);
            }
        } finally {
            Files.deleteIfExists(list);
            Files.deleteIfExists(part);
        }
    }

    private List<Path> lists() {
        return siblings(".*" + Pattern.quote(LIST));
    }

    /** Returns the files whose names are that of the archive, a dot and a match of the pattern. */
    private List<Path> siblings(final String pattern) {
        final Pattern name = Pattern.compile(Pattern.quote(file + ".") + pattern);

        try (Stream<Path> files = Files.list(file.getParent())) {
            return files.filter(other -> name.matcher(other.toString()).matches())
                    .sorted()
                    .toList();
        } catch (final IOException ex) {
            return List.of();
        }
    }
}
