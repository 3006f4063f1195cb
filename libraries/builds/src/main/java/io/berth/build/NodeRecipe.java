package io.berth.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Installs a project's packages, and runs its build script if that must make the handler. */
final class NodeRecipe extends BuildRecipe {
    private static final String SCRIPT = "build";
    private static final String IN_LAYER = "nodejs";

    private final NodeProject project;
    private final boolean runsScript;

    private NodeRecipe(
            final BuildRequest request, final SourceIndex index, final NodeProject project)
            throws IOException {
        super(request, index);
        this.project = project;
        runsScript =
                project.hasScript(SCRIPT)
                        // Other handlers without a file come from layers.
                        && request.handler() != null
                        && request.handler().matches("(?!/|node_modules/).+/.+")
                        && !request.hasUnknownLayers()
                        && request.handlerFiles().stream()
                                .noneMatch(name -> Files.exists(request.path().resolve(name)));
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final boolean isWrapped = isWrapped(request);
        final Path directory =
                request.isLayer() && !isWrapped ? request.path().resolve(IN_LAYER) : request.path();
        final NodeRecipe recipe =
                new NodeRecipe(request, index, new NodeProject(directory, request, index));
        return isWrapped
                        || recipe.runsScript
                        || !recipe.project.missing().isEmpty() && !recipe.isKeptByHand()
                ? Optional.of(recipe)
                : Optional.empty();
    }

    /**
     * An installation would lose a package that the code imports, and that only the project's own
     * {@code node_modules} has. So such a project stays as it is, unless it needs what is missing.
     */
    private boolean isKeptByHand() throws IOException {
        final Path modules = project.directory.resolve(NodeProject.MODULES);
        final List<String> listed = PackageTree.neededBy(index.manifestOf(project.directory));
        return Files.isDirectory(modules)
                && !request.isLayer()
                && fallback() == Fallback.ALWAYS
                && Imports.NODE.in(request.path(), request, index).keySet().stream()
                        .anyMatch(
                                name ->
                                        !listed.contains(name)
                                                && Files.exists(modules.resolve(name)));
    }

    /** SAM moves the files of a layer with a build method to where the runtime looks. */
    private static boolean isWrapped(final BuildRequest request) {
        return request.isLayer()
                && request.settings().method().startsWith(IN_LAYER)
                && (Files.exists(request.path().resolve(NodeProject.MANIFEST))
                        || !Files.isDirectory(request.path().resolve(IN_LAYER)));
    }

    @Override
    String tool() {
        return project.manager();
    }

    @Override
    void check(final Tools tools) throws IOException {
        if (runsScript || !project.dependencies().isEmpty()) {
            project.check(tools);
        }
    }

    @Override
    List<Path> roots() throws IOException {
        final List<Path> roots = new ArrayList<>(project.roots());
        roots.add(request.path());
        return roots;
    }

    @Override
    boolean hasReferences(final String fileName) {
        return NodeProject.hasReferences(fileName)
                || runsScript && EsbuildRecipe.isScript(fileName);
    }

    @Override
    boolean packsSources() {
        return true;
    }

    @Override
    boolean skipsExcluded() throws IOException {
        return request.selection() != null && !runsScript && project.readsOnlyManifests();
    }

    @Override
    List<Object> settings() {
        return List.of(runsScript, isWrapped(request), request.architecture(), ignored());
    }

    private NpmIgnore ignored() {
        return NpmIgnore.of(request, request.path());
    }

    @Override
    Fallback fallback() throws IOException {
        if (runsScript || isWrapped(request)) {
            return Fallback.NEVER;
        }
        return request.isLayer()
                ? Fallback.IF_IT_STARTS
                : Imports.NODE.without(project.missing(), request.path(), request, index);
    }

    @Override
    String need() throws IOException {
        if (isWrapped(request) && project.missing().isEmpty()) {
            return "its files are not in the directory nodejs, where the runtime looks";
        }
        return runsScript
                ? "the script 'build' of package.json has not made the handler's file"
                : Imports.lack(project.directory.resolve(NodeProject.MANIFEST), project.missing());
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        if (runsScript || !project.dependencies().isEmpty()) {
            project.install(workspace, runsScript);
        }
        final Map<String, Path> own;
        if (runsScript) {
            project.runScript(workspace, SCRIPT);
        }
        if (runsScript || !project.generated(workspace).isEmpty()) {
            own = new SourceIndex(null).selected(request, workspace.copyOf(request.path()));
        } else {
            own = workspace.copiesOf(index.selected(request, request.path()));
        }
        final NpmIgnore ignored = ignored();
        final Map<String, Path> packed = new HashMap<>(own);
        packed.keySet().removeIf(ignored::excludes);
        final List<String> needed = PackageTree.neededBy(index.manifestOf(project.directory));
        return new Product()
                .add(isWrapped(request) ? IN_LAYER + '/' : "", packed)
                .add("", packages(workspace, project, needed, request));
    }

    /**
     * Returns the files of packages by their names in the zip, as far as the template keeps them.
     */
    static Map<String, Path> packages(
            final BuildWorkspace workspace,
            final NodeProject project,
            final List<String> names,
            final BuildRequest request)
            throws IOException {
        final Map<String, Path> files = new HashMap<>();
        PackageTree.of(
                        workspace.copyOf(project.directory),
                        names,
                        workspace.own(""),
                        NpmIgnore.of(request, project.directory))
                .forEach((name, file) -> files.put(request.prefix(IN_LAYER) + name, file));
        if (request.selection() != null) {
            files.keySet().removeIf(name -> !request.selection().keeps(name));
        }
        return files;
    }
}
