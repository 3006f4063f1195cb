package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.FileTrees;
import io.berth.json.Json;
import io.berth.templates.BuildSettings;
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
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compiles TypeScript, or bundles JavaScript, with esbuild. It checks no types. */
final class EsbuildRecipe extends BuildRecipe {
    /** The directory of the results, within the copy. */
    static final String OUTPUT = ".berth-build";

    /** The version for a project that names none, on a machine that has none. */
    private static final String VERSION = "0.28.2";

    /** CommonJS packages inside an ES module call this for Node's own modules. */
    private static final String REQUIRE =
            "--banner:js=globalThis.require ??= (await import('node:module')).createRequire(import.meta.url);";

    private static final Pattern OWN_PATH =
            Pattern.compile("\\b(__dirname|__filename|import\\.meta\\.(url|dirname|filename))\\b");

    private static final String NAME = "esbuild";
    private static final String GRAPH = "imports.json";
    private static final String LOCAL = "(workspace|file|link):.*";
    private static final List<String> TYPESCRIPT = List.of(".ts", ".mts", ".cts", ".tsx");
    private static final List<String> JAVASCRIPT = List.of(".js", ".mjs", ".cjs", ".jsx");
    private static final List<String> USUAL_FILES =
            List.of("index", "app", "handler", "main", "lambda");

    private final Path base;
    private final List<String> entries;
    private final BuildSettings.Bundling bundling;
    private final NodeProject project;

    private EsbuildRecipe(
            final BuildRequest request,
            final SourceIndex index,
            final Path base,
            final List<String> entries)
            throws IOException {
        super(request, index);
        this.base = base;
        this.entries = entries;
        bundling = request.settings().bundling();
        final Path directory =
                SourceIndex.upwards(base).stream()
                        .filter(up -> Files.exists(up.resolve(NodeProject.MANIFEST)))
                        .findFirst()
                        .orElse(base);
        project = new NodeProject(directory, request, index);
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final Path path = request.path();
        if (Files.isRegularFile(path)) {
            final String name = path.getFileName().toString();
            return isTypeScript(name)
                    ? Optional.of(
                            new EsbuildRecipe(request, index, path.getParent(), List.of(name)))
                    : Optional.empty();
        }
        if (request.isLayer() || !Files.isDirectory(path)) {
            return Optional.empty();
        }
        final boolean isAskedFor = request.settings().method().equals(BuildSettings.ESBUILD);
        final Optional<String> own = sourceOfHandler(request, index);
        if (!isAskedFor && own.filter(EsbuildRecipe::isTypeScript).isEmpty()) {
            return Optional.empty();
        }
        final BuildSettings.Bundling bundling = request.settings().bundling();
        final List<String> listed =
                index.remembered(
                        () -> entriesOf(path, bundling, isAskedFor, index),
                        "entries",
                        path,
                        bundling.entryPoints(),
                        isAskedFor);
        // The list of a Serverless file has all handlers, and some may come from layers.
        for (final String written :
                bundling.keepsPaths() ? List.<String>of() : bundling.entryPoints()) {
            if (sourceOf(path, written, isAskedFor, index).isEmpty()) {
                if (request.handlerFiles().stream()
                        .anyMatch(name -> Files.exists(path.resolve(name)))) {
                    // The directory is the result of the user's own build.
                    return Optional.empty();
                }
                throw new BuildFailure(
                        "the entry point %s is not in %s: correct EntryPoints"
                                .formatted(written, path));
            }
        }
        final List<String> entries = listed.isEmpty() ? own.stream().toList() : listed;
        return entries.isEmpty()
                ? Optional.empty()
                : Optional.of(new EsbuildRecipe(request, index, path, entries));
    }

    private static List<String> entriesOf(
            final Path base,
            final BuildSettings.Bundling bundling,
            final boolean isAskedFor,
            final SourceIndex index) {
        return bundling.entryPoints().stream()
                .flatMap(written -> sourceOf(base, written, isAskedFor, index).stream())
                .filter(file -> isAskedFor || isTypeScript(file))
                .toList();
    }

    private static Optional<String> sourceOfHandler(
            final BuildRequest request, final SourceIndex index) {
        final boolean prefersTypeScript = request.settings().method().equals(BuildSettings.ESBUILD);
        final Stream<String> stems =
                request.handler().isEmpty()
                        ? Stream.of("", "src/").flatMap(up -> USUAL_FILES.stream().map(up::concat))
                        : Stream.of(request.handler().replaceFirst("\\.[^./]*$", ""));
        return stems.flatMap(
                        stem -> sourceOf(request.path(), stem, prefersTypeScript, index).stream())
                .findFirst();
    }

    /**
     * Unless the template asks for esbuild, JavaScript beside its TypeScript is a finished build,
     * if the build step has made it.
     */
    private static Optional<String> sourceOf(
            final Path base,
            final String written,
            final boolean prefersTypeScript,
            final SourceIndex index) {
        final String stem = written.replaceFirst("^\\./", "");
        final List<String> endings = new ArrayList<>(List.of(""));
        endings.addAll(prefersTypeScript ? TYPESCRIPT : JAVASCRIPT);
        endings.addAll(prefersTypeScript ? JAVASCRIPT : TYPESCRIPT);
        return Stream.of(stem, stem.replaceFirst("\\.js$", ".ts"), stem + "/index")
                .flatMap(name -> endings.stream().map(name::concat))
                .filter(name -> isScript(name) && Files.isRegularFile(base.resolve(name)))
                .filter(name -> !isOutdatedResult(base, name, index))
                .findFirst();
    }

    private static boolean isOutdatedResult(
            final Path base, final String name, final SourceIndex index) {
        final Path result = base.resolve(name);
        final Predicate<Path> isSource =
                file -> isTypeScript(file.toString()) && !file.toString().endsWith(".d.ts");
        return isResult(result)
                && (!index.keeps(result) || SourceTimes.isOutdated(result, base, isSource));
    }

    private static boolean isResult(final Path file) {
        final String name = file.getFileName().toString();
        return name.matches(".*\\.[cm]?js")
                && Files.isRegularFile(file.resolveSibling(name.replaceFirst("js$", "ts")));
    }

    /** Returns the JavaScript of the user's own build, which may be outdated. */
    private List<Path> ownResults() throws IOException {
        return index.filesIn(base).values().stream()
                .filter(file -> isResult(file) && !index.keeps(file))
                .toList();
    }

    private static boolean isTypeScript(final String name) {
        return TYPESCRIPT.stream().anyMatch(name::endsWith);
    }

    static boolean isScript(final String name) {
        return isTypeScript(name) || JAVASCRIPT.stream().anyMatch(name::endsWith);
    }

    @Override
    String tool() {
        return NAME;
    }

    @Override
    Optional<Path> lock() {
        return project.lock();
    }

    private boolean hasPackages() throws IOException {
        return !project.dependencies().isEmpty() || !project.sharedDependencies().isEmpty();
    }

    @Override
    void check(final Tools tools) throws IOException {
        if (hasPackages()) {
            project.check(tools);
        }
        if (installedEsbuild(tools).isEmpty()) {
            tools.require("npm", "install Node.js, whose npm then installs esbuild");
        }
    }

    private Optional<Path> installedEsbuild(final Tools tools) {
        return SourceIndex.upwards(base).stream()
                .map(EsbuildRecipe::commandIn)
                .filter(Files::isExecutable)
                .findFirst()
                .or(() -> tools.find(NAME));
    }

    private static Path commandIn(final Path project) {
        return project.resolve(NodeProject.MODULES).resolve(".bin").resolve(NAME);
    }

    @Override
    List<Path> roots() throws IOException {
        final List<Path> roots = new ArrayList<>(project.roots());
        roots.add(request.path());
        SourceIndex.upwards(base).stream()
                .map(up -> up.resolve("tsconfig.json"))
                .filter(Files::exists)
                .findFirst()
                .ifPresent(roots::add);
        return roots;
    }

    @Override
    boolean hasReferences(final String fileName) {
        return NodeProject.hasReferences(fileName) || isScript(fileName);
    }

    @Override
    boolean packsSources() {
        return bundling.packages() == null && request.path().equals(base);
    }

    @Override
    boolean sharesCopy() {
        return true;
    }

    @Override
    List<Object> settings() throws IOException {
        return List.of(
                entries,
                flags(),
                String.valueOf(bundling.packages()),
                handlerDirectory(),
                keepsModules(),
                request.architecture(),
                NpmIgnore.of(request, base));
    }

    /** Returns a prefix such as {@code src/}, if SAM's results lose the paths of their sources. */
    private String handlerDirectory() {
        final String handler = request.handler().replaceFirst("^\\./", "");
        return bundling.keepsPaths() || handler.startsWith("/") || handler.contains("..")
                ? ""
                : handler.substring(0, handler.lastIndexOf('/') + 1);
    }

    /** The template's flags come last, so that they override the defaults. */
    private List<String> flags() throws IOException {
        final List<String> flags = new ArrayList<>(List.of("--bundle", "--platform=node"));
        if (!request.version().isEmpty()) {
            flags.add("--target=node" + request.version());
        }
        if (bundling.keepsPaths()) {
            flags.add("--outbase=.");
            final boolean isModule =
                    index.manifestOf(project.directory).path("type").asText().equals("module");
            // The type of package.json counts only if that file is deployed.
            if (bundling.flags().contains("--format=esm")
                    || isModule
                            && bundling.packages() == null
                            && !bundling.flags().contains("--format=cjs")) {
                flags.addAll(List.of("--format=esm", "--out-extension:.js=.mjs", REQUIRE));
            }
            if (!bundling.flags().contains("--bundle=false")) {
                externals().forEach(name -> flags.add("--external:" + name));
            }
        }
        if (bundling.packages() == null) {
            // Frameworks name tables and tokens after classes.
            flags.add("--keep-names");
        }
        if (keepsModules() && DecoratorMetadata.isOn("sourceMap", project)) {
            flags.add("--sourcemap");
        }
        flags.addAll(bundling.flags());
        return flags;
    }

    /** Workers have the AWS SDK, so it is bundled only if the project depends on its own copy. */
    private List<String> externals() throws IOException {
        final List<String> dependencies = new ArrayList<>(project.dependencies());
        dependencies.addAll(project.sharedDependencies());
        final List<String> names = new ArrayList<>();
        if (dependencies.stream().noneMatch(name -> name.startsWith("@aws-sdk/"))) {
            names.add("@aws-sdk/*");
        }
        // Only the older runtimes include version 2, so for the others any listed copy is bundled.
        if (!dependencies.contains("aws-sdk")
                && (request.version().matches("1[0-6]")
                        || !project.developmentDependencies().contains("aws-sdk"))) {
            names.add("aws-sdk");
        }
        if (bundling.packages() == null) {
            // A package of the same repository may be TypeScript itself.
            final JsonNode versions = index.manifestOf(project.directory).path("dependencies");
            final List<String> members = project.typeScriptMembers();

            project.dependencies().stream()
                    .filter(name -> !members.contains(name))
                    .filter(name -> !versions.path(name).asText().matches(LOCAL))
                    .forEach(names::add);
        }
        return names;
    }

    @Override
    String need() {
        return "esbuild has not compiled " + entries.get(0);
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        // For an import of "./a.js", esbuild would prefer that file to a.ts.
        for (final Path result : ownResults()) {
            Files.deleteIfExists(workspace.copyOf(result));
        }
        if (hasPackages()) {
            project.install(workspace, false);
        }
        // Development dependencies can be huge, so they are installed only if the code uses one.
        try {
            if (mentionsDevelopmentPackage(compile(workspace), "base config file")) {
                project.install(workspace, true);
                compile(workspace);
            }
        } catch (final BuildFailure failure) {
            if (!mentionsDevelopmentPackage(failure.output(), "Could not resolve")) {
                throw failure;
            }
            project.check(workspace.tools);
            project.install(workspace, true);
            compile(workspace);
        }
        if (bundling.packages() == null
                && DecoratorMetadata.isOn("emitDecoratorMetadata", project)) {
            workspace.oncePerCopy(
                    "typescript", () -> DecoratorMetadata.compile(workspace, project));
            compile(workspace);
        }
        final JsonNode graph = Json.objectOf(Files.readAllBytes(workspace.own(GRAPH)));
        final Optional<Path> secret =
                secretsAmong(
                                graph.path("inputs")
                                        .propertyStream()
                                        .map(input -> base.resolve(input.getKey()).normalize())
                                        .toList())
                        .stream()
                        .findFirst();
        if (secret.isPresent()) {
            throw IgnoredSecrets.refusal(secret.get(), "the bundle");
        }
        if (keepsModules() || isUnasked() && displacedModuleIn(graph).isPresent()) {
            compileEachModule(workspace, graph);
        }
        return collect(workspace);
    }

    /** Code that the user has compiled in place may rely on its modules' places too. */
    private boolean keepsModules() {
        return request.settings().options().containsKey(BuildSettings.KEEP_MODULES)
                || isUnasked()
                        && entries.stream()
                                .anyMatch(
                                        entry ->
                                                isResult(
                                                        base.resolve(
                                                                entry.replaceFirst("ts$", "js"))));
    }

    /** Returns whether it is Berth that has chosen to bundle a directory. */
    private boolean isUnasked() {
        return packsSources() && !request.settings().method().equals(BuildSettings.ESBUILD);
    }

    /** Returns a module that uses its own path, but whose bundle lies in another directory. */
    private Optional<String> displacedModuleIn(final JsonNode graph) throws IOException {
        for (final JsonNode bundle : graph.path("outputs")) {
            final Path place = base.resolve(bundle.path("entryPoint").asText()).getParent();
            for (final Map.Entry<String, JsonNode> input : bundle.path("inputs").properties()) {
                final Path file = base.resolve(input.getKey());
                if (!file.getParent().equals(place)
                        && !input.getKey().contains(NodeProject.MODULES + '/')
                        && OWN_PATH.matcher(SourceIndex.text(file)).find()) {
                    return Optional.of(input.getKey());
                }
            }
        }
        return Optional.empty();
    }

    /** Replaces the bundles, unless they have resolved an import that Node itself cannot. */
    private void compileEachModule(final BuildWorkspace workspace, final JsonNode graph)
            throws IOException {
        final JsonNode inputs = graph.path("inputs");
        final List<String> files = inputs.propertyStream().map(Map.Entry::getKey).toList();
        if (flags().contains("--format=esm")
                || files.stream().anyMatch(file -> file.matches("\\.\\./.*|.*\\.[cm][jt]s"))
                || inputs.findValuesAsText("original").stream()
                        .anyMatch(path -> !path.startsWith(".") || isTypeScript(path))) {
            final Optional<String> displaced = displacedModuleIn(graph);
            if (displaced.isPresent()) {
                throw new BuildFailure(
                        displaced.get()
                                + " uses its own path, which would change because Berth bundles code with ES modules, path aliases or imports from outside: start from process.env.LAMBDA_TASK_ROOT, or deploy your own build with --no-build");
            }
            return;
        }
        final List<String> modules = files.stream().filter(EsbuildRecipe::isScript).toList();
        final List<String> own = new ArrayList<>(flags());
        own.removeIf(flag -> flag.matches("--bundle|--external:.*"));
        own.addAll(List.of("--format=cjs", "--supported:dynamic-import=false"));
        final Stream<String> all = index.selected(request, base).keySet().stream();
        // Code can load a module by a computed name, but an unused file need not compile.
        final Stream<String> others = all.filter(name -> name.matches(".*(?<!\\.d)\\.tsx?"));
        try {
            compile(workspace, Stream.concat(modules.stream(), others).distinct().toList(), own);
        } catch (final BuildFailure failure) {
            workspace.warnings.add("only imported modules are deployed: " + failure.getMessage());
            compile(workspace, modules, own);
        }
    }

    private boolean mentionsDevelopmentPackage(final String output, final String complaint)
            throws IOException {
        return project.developmentDependencies().stream()
                .anyMatch(name -> output.contains(complaint + " \"" + name));
    }

    private String compile(final BuildWorkspace workspace) throws IOException {
        return compile(workspace, entries, flags());
    }

    private String compile(
            final BuildWorkspace workspace, final List<String> files, final List<String> flags)
            throws IOException {
        final Path modules = workspace.copyOf(project.directory).resolve(NodeProject.MODULES);
        final List<String> command =
                new ArrayList<>(List.of(nativeProgramOf(esbuild(workspace)).toString()));
        files.forEach(file -> command.add("./" + file));
        command.addAll(List.of("--log-level=warning", "--color=false", "--log-limit=5"));
        command.add("--metafile=" + workspace.own(GRAPH));
        command.addAll(flags);
        // Source maps name their sources relative to this, so they have no path of this machine.
        FileTrees.delete(output(workspace));
        command.add("--outdir=" + output(workspace));
        return workspace.run(
                workspace.copyOf(base), Map.of("NODE_PATH", modules.toString()), command);
    }

    private Path output(final BuildWorkspace workspace) {
        return workspace.copyOf(base).resolve(OUTPUT);
    }

    private Path esbuild(final BuildWorkspace workspace) throws IOException {
        final Path own = commandIn(workspace.copyOf(project.directory));
        if (Files.isExecutable(own) && request.architecture().equals(Builder.ownArchitecture())) {
            return own;
        }
        final String listed =
                index.manifestOf(project.directory).path("devDependencies").path(NAME).asText();
        final Optional<Path> installed = installedEsbuild(workspace.tools);
        return installed.isPresent()
                ? installed.get()
                : NpmPackages.install(
                                workspace, NAME, listed.matches("[~^]?\\d.*") ? listed : VERSION)
                        .resolve("bin/" + NAME);
    }

    /** Without its install script, npm's package starts Node only to start the real program. */
    private static Path nativeProgramOf(final Path command) throws IOException {
        final String processor = NodePlatform.of(Builder.ownArchitecture()).processor();
        final Path program =
                command.toRealPath()
                        .resolveSibling("../../@esbuild/linux-" + processor + "/bin/" + NAME)
                        .normalize();
        return Files.isExecutable(program) ? program : command;
    }

    private Product collect(final BuildWorkspace workspace) throws IOException {
        final Map<String, Path> others = new HashMap<>();
        if (packsSources()) {
            others.putAll(workspace.copiesOf(index.selected(request, base)));
            others.keySet().removeIf(EsbuildRecipe::isTypeScript);
            others.keySet().removeIf(NpmIgnore.of(request, base)::excludes);
            // Node would prefer an uncompiled file to its result with another extension.
            others.keySet().removeAll(entries);
            entries.forEach(entry -> others.remove(entry.replaceFirst("ts$", "js")));
        } else {
            others.putAll(workspace.copiesOf(index.named(request, base)));
        }
        others.values()
                .removeAll(Set.copyOf(ownResults().stream().map(workspace::copyOf).toList()));
        if (request.selection() != null) {
            others.putAll(request.selection().namedInPackagesOf(workspace.copyOf(base)));
        }
        final List<String> shipped =
                bundling.packages() == null ? project.ownNeeds() : externalPackages();
        // For a handler with a path, sam build drops the path. Here the results get it instead.
        final boolean isInPlace = Files.isDirectory(output(workspace).resolve(handlerDirectory()));
        return new Product()
                .add("", others)
                .add("", NodeRecipe.packages(workspace, project, shipped, request))
                .addTree(isInPlace ? "" : handlerDirectory(), output(workspace));
    }

    /** An external name may have a wildcard, or name a file within its package. */
    private List<String> externalPackages() throws IOException {
        final List<String> names = new ArrayList<>();
        for (final String written : bundling.packages()) {
            final String name = written.replaceFirst("^(@[^/]+/[^/]+|[^@/][^/]*)/.*", "$1");
            if (name.contains("*")) {
                final String pattern = Pattern.quote(name).replace("*", "\\E.*\\Q");
                project.dependencies().stream()
                        .filter(one -> one.matches(pattern))
                        .forEach(names::add);
            } else if (!name.startsWith(".") && !name.startsWith("/")) {
                names.add(name);
            }
        }
        return names;
    }
}
