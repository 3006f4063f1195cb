package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** One way to build one piece of code. Creating a recipe runs nothing. */
abstract class BuildRecipe {
    /** A command that copies a secret by its name asks for it to be deployed. */
    private static final Pattern COPY = Pattern.compile("\\b(?:cp|copyfiles|cpy) ([^\\n;&|]*)");

    final BuildRequest request;
    final SourceIndex index;

    BuildRecipe(final BuildRequest request, final SourceIndex index) {
        this.request = request;
        this.index = index;
    }

    /** Returns the name by which users know the tool, such as {@code Maven}. */
    abstract String tool();

    /** Throws {@link BuildFailure} if a program is missing. It runs none. */
    abstract void check(Tools tools) throws IOException;

    /** Returns the lock file that decides the versions of the packages. */
    Optional<Path> lock() {
        return Optional.empty();
    }

    /** Returns the directory that is built, which names the workspace. */
    Path directory() {
        return request.path();
    }

    /** Returns the files and directories that the build reads. */
    List<Path> roots() throws IOException {
        return List.of(directory());
    }

    /** Returns whether a file can name further inputs by their relative paths. */
    abstract boolean hasReferences(String fileName);

    /** Returns whether installed packages are sources, as they can be for a Makefile. */
    boolean readsPackages() {
        return false;
    }

    /** Returns whether the result contains the files that the template selects. */
    boolean packsSources() {
        return false;
    }

    /** Returns whether the build needs none of the files that the template excludes. */
    boolean skipsExcluded() throws IOException {
        return false;
    }

    /**
     * Returns whether builds with the same roots and other settings have the same inputs, and can
     * run one after the other on one copy.
     */
    boolean sharesCopy() {
        return false;
    }

    /** Returns the commands of the project that the build runs. */
    String commands() throws IOException {
        return "";
    }

    /** Returns the inputs that the build may read, but whose copies must not be in its result. */
    final List<Path> secretsAmong(final Collection<Path> inputs) throws IOException {
        final List<String> requests =
                new ArrayList<>(
                        request.selection() == null ? List.of() : request.selection().written());
        COPY.matcher(commands())
                .results()
                .forEach(copy -> requests.addAll(List.of(copy.group(1).split("[\\s'\"]+"))));
        final IgnoredSecrets rules = IgnoredSecrets.in(directory(), requests);
        final List<Path> secrets = new ArrayList<>();
        for (final Path file : inputs) {
            if (rules.includes(file)) {
                secrets.add(file);
            }
        }
        return secrets;
    }

    /** Returns all that the result depends on, besides the inputs. It has no path of a machine. */
    abstract List<Object> settings() throws IOException;

    /**
     * Returns whether the files are known to be current, so that they can stand in for a result.
     */
    boolean isDispensable() throws IOException {
        return false;
    }

    /**
     * Returns what the unbuilt files lack, as a sentence without its full stop. It is empty if they
     * are as the build would make them.
     */
    abstract String need() throws IOException;

    /** Runs the build on the workspace's copy of the inputs. */
    abstract Product run(BuildWorkspace workspace) throws IOException;
}
