package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.FileTrees;
import io.berth.templates.SourceTimes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Installs a project's packages, and runs its build script if that must make the handler. */
final class NodeRecipe extends BuildRecipe {
    private static final String SCRIPT = "build";
    private static final String IN_LAYER = "nodejs";

    /** Node's own modules that also exist as packages, which Node never loads by these names. */
    private static final String BUILT_IN =
            "assert|buffer|crypto|domain|events|fs|https?|os|path|process|punycode|querystring|stream|string_decoder|url|util|zlib";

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
                        && (earlierResult().isEmpty() || isGenerated(earlierResult().get()));
    }

    private Optional<Path> earlierResult() {
        return request.handlerFiles().stream()
                .map(request.path()::resolve)
                .filter(Files::exists)
                .findFirst();
    }

    private boolean isGenerated(final Path handler) throws IOException {
        return !index.isMadeByStep(handler)
                && (request.handler().matches("(\\./)?\\.?(dist|build|out|output)/.*")
                        || IgnoreRule.isIgnoredByGit(handler, index));
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final boolean isWrapped = isWrapped(request);
        final Path directory =
                request.isLayer() && !isWrapped ? request.path().resolve(IN_LAYER) : request.path();
        final NodeRecipe recipe =
                new NodeRecipe(request, index, new NodeProject(directory, request, index));
        return isWrapped || recipe.runsScript || recipe.hasPackages()
                ? Optional.of(recipe)
                : Optional.empty();
    }

    /** Like {@code sam build}, a build also removes installed development packages. */
    private boolean hasPackages() throws IOException {
        final boolean isOfSam =
                request.selection() == null && !request.settings().logicalId().isEmpty();
        return !project.dependencies().isEmpty()
                || isOfSam
                        && !request.isLayer()
                        && !project.developmentDependencies().isEmpty()
                        && Files.isDirectory(project.directory.resolve(NodeProject.MODULES));
    }

    /**
     * Returns a package that only the project's own {@code node_modules} has, although the code
     * needs it. Files such as a linter's settings import development packages too, so for those
     * only the handler's file counts. Functions may need any package of a layer.
     */
    private Optional<String> unlistedPackage() throws IOException {
        final Path modules = project.directory.resolve(NodeProject.MODULES);
        if (!Files.isDirectory(modules) || runsScript || isWrapped(request)) {
            return Optional.empty();
        }
        final List<String> listed = project.needed();
        final List<String> forDevelopment = project.developmentDependencies();
        if (request.isLayer()) {
            final String lock = lock().isEmpty() ? "" : SourceIndex.text(lock().get());
            return packagesIn(modules).stream()
                    .filter(name -> !listed.contains(name) && !forDevelopment.contains(name))
                    .filter(name -> !lock.contains(name))
                    .findFirst();
        }
        final Set<String> ofHandler =
                Imports.in(
                        earlierResult().map(file -> Map.of("handler.js", file)).orElse(Map.of()));
        return Imports.in(request.path(), request, index).stream()
                .filter(name -> !listed.contains(name) && Files.exists(modules.resolve(name)))
                .filter(name -> !name.matches(BUILT_IN))
                .filter(name -> !forDevelopment.contains(name) || ofHandler.contains(name))
                .filter(name -> !forDevelopment.contains(name) || !Imports.isInLambda(name))
                .sorted()
                .findFirst();
    }

    private static List<String> packagesIn(final Path modules) throws IOException {
        final List<Path> found = new ArrayList<>();
        for (final Path child : FileTrees.list(modules)) {
            found.addAll(
                    child.getFileName().toString().startsWith("@")
                            ? FileTrees.list(child)
                            : List.of(child));
        }
        return found.stream()
                .map(one -> modules.relativize(one).toString())
                .filter(name -> !name.startsWith("."))
                .sorted()
                .toList();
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
    Optional<Path> lock() {
        return project.lock();
    }

    @Override
    void check(final Tools tools) throws IOException {
        final Optional<String> unlisted = unlistedPackage();
        if (unlisted.isPresent()) {
            throw new BuildFailure(
                    "an installation would lose the package %s from node_modules: add it to the dependencies"
                            .formatted(unlisted.get()));
        }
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
    String commands() throws IOException {
        return runsScript
                ? index.manifestOf(project.directory)
                        .path("scripts")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.joining("\n"))
                : "";
    }

    @Override
    List<Object> settings() {
        return List.of(runsScript, isWrapped(request), request.architecture(), ignored());
    }

    private NpmIgnore ignored() {
        return NpmIgnore.of(request, request.path());
    }

    /** Only npm's lock can show that {@code node_modules} is what an installation would make. */
    @Override
    boolean isDispensable() throws IOException {
        return !runsScript
                && need().isEmpty()
                && (project.dependencies().isEmpty()
                        || project.readsOnlyManifests()
                                && lock().filter(file -> file.endsWith(NpmLock.FILE)).isPresent());
    }

    @Override
    String need() throws IOException {
        if (isWrapped(request) && project.missing().isEmpty()) {
            return "its files are not in the directory nodejs, where the runtime looks";
        }
        if (runsScript && earlierResult().isEmpty()) {
            return "the script 'build' of package.json has not made the handler's file";
        }
        if (runsScript && isResultOutdated()) {
            return earlierResult().get() + " is older than its sources";
        }
        if (!project.missing().isEmpty()) {
            return Imports.lack(project.directory.resolve(NodeProject.MANIFEST), project.missing());
        }
        return project.dependencies().isEmpty()
                ? ""
                : NpmLock.differenceIn(project.directory, NodePlatform.of(request.architecture()));
    }

    private boolean isResultOutdated() {
        return SourceTimes.isOutdated(
                earlierResult().orElseThrow(),
                request.path(),
                file ->
                        !file.startsWith(outputDirectory())
                                && EsbuildRecipe.isScript(file.toString()));
    }

    /** Returns the first directory of the handler's path, such as {@code dist}. */
    private Path outputDirectory() {
        return request.path()
                .resolve(request.handler().replaceFirst("^(?:\\./)?([^/]*).*", "$1"))
                .normalize();
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        if (runsScript || !project.dependencies().isEmpty()) {
            project.install(workspace, runsScript);
        }
        final Map<String, Path> own;
        if (runsScript) {
            runScript(workspace);
        }
        if (runsScript || !project.generated(workspace).isEmpty()) {
            own = new SourceIndex(null).selected(request, workspace.copyOf(request.path()));
        } else {
            own = workspace.copiesOf(index.selected(request, request.path()));
        }
        final NpmIgnore ignored = ignored();
        final Map<String, Path> packed = new HashMap<>(own);
        packed.keySet().removeIf(ignored::excludes);

        return new Product()
                .add(isWrapped(request) ? IN_LAYER + '/' : "", packed)
                .add("", packages(workspace, project, project.needed(), request));
    }

    private void runScript(final BuildWorkspace workspace) throws IOException {
        // A fresh clone has no earlier result, whose leftovers would otherwise be deployed too.
        for (final Path old : index.filesIn(outputDirectory()).values()) {
            if (earlierResult().isPresent() && IgnoreRule.isIgnoredByGit(old, index)) {
                Files.deleteIfExists(workspace.copyOf(old));
            }
        }
        workspace.forgetCompilerState();
        project.runScript(workspace, SCRIPT);
        if (earlierResult().filter(file -> !Files.exists(workspace.copyOf(file))).isPresent()) {
            throw new BuildFailure(
                    "the script 'build' of package.json does not make " + earlierResult().get());
        }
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
                        NpmIgnore.of(request, project.directory),
                        NodePlatform.of(request.architecture()))
                .forEach((name, file) -> files.put(request.prefix(IN_LAYER) + name, file));
        if (request.selection() != null) {
            files.keySet().removeIf(name -> !request.selection().keeps(name));
        }
        return files;
    }
}
