package io.berth.build;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * A copy of a build's inputs, in which tools can write without changing the sources. Each file has
 * its absolute path below the copy's root, so relative paths between the inputs hold. Installed
 * packages stay for the next build. One command at a time uses a workspace.
 */
final class BuildWorkspace implements AutoCloseable {
    /** The name of the step that makes the copy. */
    static final String COPY = "copy";

    private static final String DONE = ".done";
    private static final String WARNINGS = ".warnings";
    private static final String VARIABLES = "variables";

    final Tools tools;

    /** What the user should know whenever the result is deployed. */
    final List<String> warnings = new ArrayList<>();

    private final Path directory;
    private final Path tree;
    private final FileChannel lock;
    private SortedSet<Path> inputs;

    /** Work that is done once for a key. */
    interface Work {
        void run() throws IOException;
    }

    BuildWorkspace(final Path directory, final Tools tools) throws IOException {
        this.directory = directory.toRealPath();
        this.tools = tools;
        tree = this.directory.resolve("tree");
        lock =
                FileChannel.open(
                        directory.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            tools.say("waiting for another build of the same directory");
            lock.lock();
        }
    }

    /** Forgets the installed packages. */
    void clear() throws IOException {
        forgetSteps(directory);
        for (final Path child : FileTrees.list(directory)) {
            if (!child.endsWith("lock")) {
                FileTrees.delete(child);
            }
        }
    }

    /** Comes before a deletion, so that an interrupted one leaves no step that seems to be done. */
    static void forgetSteps(final Path workspace) throws IOException {
        for (final Path child : FileTrees.list(workspace)) {
            if (child.toString().endsWith(DONE)) {
                Files.deleteIfExists(child);
            }
        }
    }

    /** Packages that were installed with other variables may be other packages, so they go. */
    void use(final SortedSet<Path> files, final BuildVariables variables) throws IOException {
        inputs = files;
        if (!isDone(VARIABLES, variables.digest())) {
            clear();
            Files.writeString(own(VARIABLES + DONE), variables.digest());
        }
    }

    /** Makes the copy equal to the inputs. All else goes, so nothing deleted is deployed again. */
    void copy(final boolean keepsPackages) throws IOException {
        if (Files.isDirectory(tree)) {
            prune(tree, keepsPackages);
        }
        Files.deleteIfExists(log());
        for (final Path file : inputs) {
            final Path copy = copyOf(file);
            // Directories of packages were not pruned, but a template can select files in them.
            if (!Files.exists(copy) || file.toString().contains(NodeProject.MODULES)) {
                Files.createDirectories(copy.getParent());
                // Tools rewrite lock files, even if the original is read-only.
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING)
                        .toFile()
                        .setWritable(true);
            }
        }
    }

    /** Returns whether the path is gone. */
    private boolean prune(final Path path, final boolean keepsPackages) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            if (keepsPackages && path.endsWith(NodeProject.MODULES)) {
                return false;
            }
            path.toFile().setWritable(true);
            boolean isEmpty = true;
            for (final Path child : FileTrees.list(path)) {
                isEmpty &= prune(child, keepsPackages);
            }
            return isEmpty && Files.deleteIfExists(path);
        }
        final Path source = path.getRoot().resolve(tree.relativize(path));
        final boolean isCurrent =
                inputs.contains(source)
                        && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                        && Files.isExecutable(path) == Files.isExecutable(source)
                        && Files.mismatch(path, source) < 0;
        return !isCurrent && Files.deleteIfExists(path);
    }

    /** Deletes tsc's incremental state, with which it would skip modules whose output is gone. */
    void forgetCompilerState() throws IOException {
        final Predicate<Path> isPackage =
                one ->
                        one.getParent().endsWith(NodeProject.MODULES)
                                && !one.getFileName().toString().matches("\\.(cache|tmp)");
        for (final Path file : FileListing.of(tree, isPackage.or(Files::isSymbolicLink)).values()) {
            if (file.toString().endsWith(".tsbuildinfo")) {
                Files.delete(file);
            }
        }
    }

    SortedSet<Path> inputs() {
        return inputs;
    }

    Path copyOf(final Path source) {
        return tree.resolve(source.getRoot().relativize(source));
    }

    /** Returns the copies of inputs, which are what the result's key describes. */
    Map<String, Path> copiesOf(final Map<String, Path> files) {
        final Map<String, Path> copies = new HashMap<>(files);
        copies.replaceAll((name, file) -> inputs.contains(file) ? copyOf(file) : file);
        return copies;
    }

    /** Returns a path outside the copy, whose content stays between builds. */
    Path own(final String name) {
        return directory.resolve(name);
    }

    /** Returns an empty directory outside the copy. */
    Path emptied(final String name) throws IOException {
        FileTrees.delete(own(name));
        return Files.createDirectories(own(name));
    }

    /** Does work unless its last complete run had the same key. */
    void once(final String name, final String key, final Work work) throws IOException {
        if (isDone(name, key)) {
            warnings.addAll(SourceIndex.text(own(name + WARNINGS)).lines().toList());
            return;
        }
        final int earlier = warnings.size();
        Files.deleteIfExists(own(name + DONE));
        work.run();
        Files.write(own(name + WARNINGS), warnings.subList(earlier, warnings.size()));
        Files.writeString(own(name + DONE), key);
    }

    /** Does work that changes the copy, unless a build that shares the copy has done it. */
    void oncePerCopy(final String name, final Work work) throws IOException {
        once(name, SourceIndex.text(own(COPY + DONE)), work);
    }

    boolean isDone(final String name, final String key) throws IOException {
        return SourceIndex.text(own(name + DONE)).equals(key);
    }

    /** Runs a program and returns its output, in which paths are those of the sources. */
    String run(final Path where, final Map<String, String> variables, final List<String> command)
            throws IOException {
        return tools.run(
                Files.createDirectories(where),
                variables,
                command,
                log(),
                text -> text.replace(tree.toString(), ""));
    }

    /** Runs lines of the shell, up to the first that fails. */
    void runLine(final Path where, final Map<String, String> variables, final String line)
            throws IOException {
        run(where, variables, List.of("/bin/sh", "-ec", line));
    }

    /** Runs a line of the shell whose failure does not end the build. */
    boolean succeeds(final Path where, final String line) throws IOException {
        try {
            runLine(where, Map.of(), line);
            return true;
        } catch (final BuildFailure failure) {
            return false;
        }
    }

    Path log() {
        return own("build.log");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
