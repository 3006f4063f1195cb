package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** One way to build one piece of code. Creating a recipe runs nothing. */
abstract class BuildRecipe {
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

    /** Returns what the user should know although the build can run. It runs no program. */
    Optional<String> warning(final Tools tools) throws IOException {
        return Optional.empty();
    }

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
