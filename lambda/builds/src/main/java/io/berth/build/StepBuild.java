package io.berth.build;

import io.berth.templates.BuildSettings;
import io.berth.templates.BuildStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A project's own build step. It runs on a copy, which is the project's code until closed. */
public final class StepBuild implements AutoCloseable {
    private static final String NAME = "step";

    private final BuildStep step;
    private final SourceIndex index;
    private final BuildWorkspace workspace;
    private final String key;

    StepBuild(
            final BuildStep step,
            final List<Path> sources,
            final BuildCache cache,
            final Tools tools,
            final boolean isForced)
            throws IOException {
        this.step = step;
        index = new SourceIndex(cache.directory);
        final SortedSet<Path> inputs = new TreeSet<>();
        for (final Path root :
                Stream.of(List.of(step.directory()), project().roots(), sources)
                        .flatMap(List::stream)
                        .toList()) {
            for (final Path file :
                    Files.isRegularFile(root) ? List.of(root) : index.filesIn(root).values()) {
                // A fresh clone has no ignored directory, and so no leftover of an earlier build.
                if (!IgnoreRule.isIgnoredByGit(file.resolveSibling("any file"), index)
                        || index.isCommitted(file)) {
                    inputs.add(file);
                }
            }
        }
        // The functions are packed from the copy, which must show what the project ignores.
        for (final Path up : SourceIndex.upwards(step.directory())) {
            Stream.of(".gitignore", ".npmignore")
                    .map(up::resolve)
                    .filter(Files::isRegularFile)
                    .forEach(inputs::add);
        }
        key = index.digestOf(step.directory(), inputs) + Builder.FORMAT + step.command();
        final BuildVariables variables = BuildVariables.of(tools, inputs, step.command());
        workspace =
                new BuildWorkspace(
                        cache.workspace(Builder.workspaceName(NAME + step.directory())),
                        tools.with(variables));
        if (isForced) {
            workspace.clear();
        }
        workspace.use(inputs, variables);
    }

    /** The packages are the step's tools, so they are for this machine. */
    private NodeProject project() throws IOException {
        final BuildRequest request =
                new BuildRequest(
                        step.directory(),
                        "",
                        "",
                        List.of(),
                        BuildSettings.INFERRED,
                        null,
                        Set.of(),
                        false,
                        "");
        return new NodeProject(step.directory(), request, index);
    }

    /** Returns whether the copy has the result for the present sources. It runs no program. */
    public boolean isCurrent() throws IOException {
        return workspace.isDone(NAME, key);
    }

    /** Runs the step unless it is current, or throws {@link BuildFailure}. Returns its warnings. */
    public List<String> run() throws IOException {
        workspace.once(NAME, key, this::build);
        return workspace.warnings;
    }

    private void build() throws IOException {
        final long startNs = System.nanoTime();
        workspace.tools.say("building " + title());
        workspace.copy(true);
        for (final Path file : workspace.inputs()) {
            // Tools such as make must not take an ignored file for a current result.
            final boolean isIgnored = IgnoreRule.isIgnoredByGit(file, index);
            Files.setLastModifiedTime(
                    copyOf(file),
                    isIgnored ? FileTime.fromMillis(0) : Files.getLastModifiedTime(file));
        }
        // Builds look upwards as far as the repository reaches, and a step may ask Git for a
        // version.
        final Path git = SourceIndex.repositoryOf(step.directory()).resolve(".git");
        Files.createDirectories(copyOf(step.directory()));
        Files.writeString(copyOf(git), "gitdir: " + git);
        final NodeProject project = project();
        if (!project.dependencies().isEmpty()
                || !project.sharedDependencies().isEmpty()
                || !project.developmentDependencies().isEmpty()) {
            project.check(workspace.tools);
            project.install(workspace, true);
        }
        workspace.forgetCompilerState();
        try {
            workspace.runLine(copyOf(step.directory()), Map.of(), step.command());
        } catch (final BuildFailure failure) {
            throw failure.output().contains("../")
                            && failure.output().matches("(?is).*no such file.*")
                    ? new BuildFailure(
                            failure.getMessage()
                                    + "; the step sees only a copy of its directory, so name a higher one as BuildDirectory",
                            failure.output(),
                            false)
                    : failure;
        }
        workspace.tools.say(Builder.builtLine(title(), startNs));
    }

    /** Returns a text such as {@code shop with 'npm run build'}. */
    public String title() {
        return Builder.shown(step.directory())
                + " with '"
                + step.command().replace("\n", "; ")
                + "'";
    }

    /** Returns the place in the copy of an absolute path. */
    public Path copyOf(final Path source) {
        return workspace.copyOf(source);
    }

    @Override
    public void close() throws IOException {
        workspace.close();
    }
}
