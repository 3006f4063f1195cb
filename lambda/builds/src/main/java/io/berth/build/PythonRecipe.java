package io.berth.build;

import io.berth.code.FileTrees;
import io.berth.json.Json;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Installs a Python project's requirements, and the adapter of {@code serverless-wsgi}. */
final class PythonRecipe extends BuildRecipe {
    private static final String IN_LAYER = "python";

    private static final String READ_BY_TOOLS = "(?s).*\\.(txt|in|toml|lock|whl|gz|zip)";
    private static final String PACKAGES = "site-packages";
    private static final Pattern RECORD =
            Pattern.compile(
                    "((?:python/(?:lib/[^/]+/site-packages/)?)?)(([\\w.]+)-[^/]*\\.dist-info/)RECORD");
    private static final String WSGI = "serverless-wsgi";
    private static final String WSGI_VERSION = "3.1.0";
    private static final String WSGI_HANDLER = "wsgi_handler.py";

    /** Null if the project lists nothing. */
    private final Requirements requirements;

    /** What uv or pip can read without Poetry or Pipenv. It may be null or list nothing. */
    private final Requirements plain;

    /** Null unless Poetry or Pipenv decides the packages. */
    private final PythonExport export;

    /** Null unless there are listed packages to install. */
    private final PythonProject project;

    private final List<String> missing;
    private final String wsgiApp;

    private PythonRecipe(final BuildRequest request, final SourceIndex index) throws IOException {
        super(request, index);
        final Path path = request.path();
        final BuildSettings settings = request.settings();
        final String name = settings.option(BuildSettings.REQUIREMENTS, Requirements.LIST);
        final boolean lists = !settings.options().containsKey(BuildSettings.NO_PACKAGES);
        final Path inLayer = path.resolve(IN_LAYER);
        final Path home =
                request.isLayer() && Requirements.in(inLayer, name).isPresent() ? inLayer : path;
        plain = lists ? Requirements.in(home, name).orElse(null) : null;

        final Optional<PythonExport> found =
                lists && !Files.exists(home.resolve(PythonProject.LOCK))
                        ? PythonExport.in(home, plain != null && !plain.isProject(), settings)
                        : Optional.empty();
        export = found.filter(one -> !one.listed().lines().isEmpty()).orElse(null);
        requirements = export == null ? plain : export.listed();
        if (requirements == null || requirements.lines().isEmpty()) {
            missing = List.of();
        } else {
            missing =
                    index.remembered(
                            this::findMissing,
                            "requirements",
                            path,
                            requirements.file(),
                            request.patterns(),
                            request.layerFiles());
        }
        wsgiApp =
                request.handlerFiles().contains(WSGI_HANDLER)
                                && !Files.exists(path.resolve(WSGI_HANDLER))
                        ? settings.option(BuildSettings.WSGI_APP, "")
                        : "";
        final Path directory = plain != null && plain.isProject() ? home : path;
        final SourceIndex.Lookup<PythonProject> read = () -> new PythonProject(directory, index);
        project = installs() && plain != null ? index.remembered(read, "python", directory) : null;
    }

    private List<String> findMissing() throws IOException {
        final List<String> files =
                new ArrayList<>(index.selected(request, request.path()).keySet());
        files.addAll(request.layerFiles());
        return requirements.missingAmong(files);
    }

    static Optional<BuildRecipe> of(final BuildRequest request, final SourceIndex index)
            throws IOException {
        final PythonRecipe recipe = new PythonRecipe(request, index);
        return recipe.installs() || recipe.isWrapped() || !recipe.vendors().isEmpty()
                ? Optional.of(recipe)
                : Optional.empty();
    }

    private boolean installs() {
        return requirements != null && !requirements.lines().isEmpty() || !wsgiApp.isEmpty();
    }

    /** Returns the directories whose files are deployed like installed packages. */
    private List<Path> vendors() {
        final String written = request.settings().option(BuildSettings.VENDORS, "");
        return written.lines().map(one -> request.path().resolve(one).normalize()).toList();
    }

    /** SAM moves the files of a layer with a build method to where the runtime looks. */
    private boolean isWrapped() {
        return request.isLayer()
                && request.settings().method().startsWith(IN_LAYER)
                && !Files.isDirectory(request.path().resolve(IN_LAYER));
    }

    @Override
    String tool() {
        return export == null ? "uv or pip" : export.tool();
    }

    @Override
    void check(final Tools tools) throws IOException {
        if (export != null && (tools.find(export.tool()).isPresent() || needsExport())) {
            export.check(tools);
            PythonInstaller.check(tools, null, null);
        } else if (installs()) {
            checkPlainList(tools);
        }
        if (!wsgiApp.isEmpty()) {
            tools.require("npm", "install Node.js, whose npm then fetches " + WSGI);
        }
    }

    /** Without a lock, uv and pip find the same packages in {@code project.dependencies}. */
    private boolean needsExport() {
        return Files.exists(export.lock())
                || plain == null
                || !plain.isProject()
                || plain.lines().isEmpty();
    }

    private void checkPlainList(final Tools tools) throws IOException {
        if (listingProject() != null
                && !project.isLocked()
                && Files.exists(project.directory.resolve("pdm.lock"))) {
            throw new BuildFailure(
                    "uv and pip would ignore the versions in %s: export a requirements.txt from it"
                            .formatted(project.directory.resolve("pdm.lock")));
        }
        if (project != null
                && (plain.isProject() || tools.find("uv").isPresent() && !plain.namesAnIndex())) {
            project.checkSettings();
        }
        checkIndex(tools);
        PythonInstaller.check(tools, plain, listingProject());
    }

    /** Anybody can publish a package of the same name in the public index. */
    private void checkIndex(final Tools tools) throws IOException {
        if (project == null || plain.isProject() || plain.namesAnIndex()) {
            return;
        }
        final String refusal =
                "the packages in %s would come from the public index, because %s, or name the index in it";
        if (project.pinsAnIndexFor(plain)) {
            throw new BuildFailure(
                    refusal.formatted(plain.file(), "it overrides tool.uv.sources: delete it"));
        }
        if (project.indexSettings != null && tools.find("uv").isEmpty()) {
            throw new BuildFailure(
                    refusal.formatted(
                            plain.file(), "pip ignores " + project.indexSettings + ": install uv"));
        }
    }

    @Override
    Optional<Path> lock() {
        if (export != null) {
            return Optional.of(export.lock()).filter(Files::exists);
        }
        return Optional.ofNullable(listingProject())
                .filter(PythonProject::isLocked)
                .map(one -> one.top.resolve(PythonProject.LOCK));
    }

    /** Returns null unless a {@code pyproject.toml} lists the packages. */
    private PythonProject listingProject() {
        return project != null && plain.isProject() ? project : null;
    }

    @Override
    List<Path> roots() {
        final List<Path> roots = new ArrayList<>(List.of(request.path()));
        roots.addAll(vendors());
        Stream.of(plain, requirements)
                .filter(Objects::nonNull)
                .forEach(one -> roots.addAll(one.parts()));
        if (listingProject() != null && project.needsUv()) {
            roots.addAll(project.roots());
        }
        if (project != null && project.indexSettings != null) {
            roots.add(project.indexSettings);
        }
        return roots;
    }

    @Override
    boolean hasReferences(final String fileName) {
        return fileName.matches(".*(requirements|constraints).*\\.txt|pyproject\\.toml|Pipfile");
    }

    @Override
    boolean packsSources() {
        return true;
    }

    @Override
    boolean skipsExcluded() throws IOException {
        if (request.selection() == null
                || export != null
                || hasPaths()
                || Files.exists(request.path().resolve("uv.toml"))) {
            return false;
        }
        for (final Path part : requirements == null ? Set.<Path>of() : requirements.parts()) {
            if (requirements.isProject()
                    || SourceIndex.text(part).matches("(?sm).*^\\s*+--?[cef].*")) {
                return false;
            }
        }
        return true;
    }

    @Override
    List<Object> settings() {
        return List.of(
                request.version(),
                request.architecture(),
                requirements == null ? "" : request.path().relativize(requirements.file()),
                export == null ? "" : export.line(),
                request.settings().option(BuildSettings.VENDORS, ""),
                installs(),
                isWrapped(),
                wsgiApp);
    }

    @Override
    String need() {
        if (!missing.isEmpty()) {
            return Imports.lack(requirements.file(), missing);
        }
        if (isWrapped()) {
            return "its files are not in the directory python, where the runtime looks";
        }
        if (!wsgiApp.isEmpty()) {
            return "the handler of " + WSGI + " is missing";
        }
        return vendors().isEmpty()
                ? Imports.doubt(requirements.file())
                : "the files of the vendor directory are not where the runtime looks";
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        final Map<String, Path> own = workspace.copiesOf(index.selected(request, request.path()));
        final Product product = new Product();
        if (installs()) {
            product.add(request.prefix(IN_LAYER), packages(workspace, own));
        }
        for (final Path vendor : vendors()) {
            product.addTree(request.prefix(IN_LAYER), workspace.copyOf(vendor));
        }
        if (!wsgiApp.isEmpty()) {
            product.add("", wsgiFiles(workspace));
        }
        return product.add(isWrapped() ? IN_LAYER + '/' : "", own);
    }

    /** A requirement with a path can name any of the files. */
    private boolean hasPaths() throws IOException {
        return requirements != null
                && (String.join("\n", requirements.lines())
                                .matches(
                                        "(?sm).*(^-e|^\\.|^[\\w.-]+/|^\\S+\\.(whl|gz|zip)$|file:|@\\s*\\.).*")
                        || listingProject() != null && !project.localPackages().isEmpty()
                        || SourceIndex.text(request.path().resolve("uv.lock"))
                                .matches("(?s).*(directory|editable) = \"(?!\\.\").*"));
    }

    /** Installs the packages, and removes their earlier installations from {@code own}. */
    private Map<String, Path> packages(final BuildWorkspace workspace, final Map<String, Path> own)
            throws IOException {
        final List<Path> read = new ArrayList<>(workspace.inputs());
        if (!hasPaths()) {
            final List<Path> roots = roots();
            read.removeIf(file -> !roots.contains(file) && !file.toString().matches(READ_BY_TOOLS));
        }
        final String key = index.digestOf(request.path(), read) + settings() + Builder.FORMAT;
        workspace.once(PACKAGES, key, () -> install(workspace));
        final Path packages = workspace.own(PACKAGES);
        removeEarlierInstallations(own, packages);
        // A package that the project has copied must not be mixed with another version's files.
        final Set<String> copied =
                own.keySet().stream()
                        .filter(name -> name.matches("\\w+/__init__\\.py"))
                        .map(name -> name.substring(0, name.indexOf('/')))
                        .collect(Collectors.toSet());
        final List<Path> replaced =
                copied.stream().sorted().map(packages::resolve).filter(Files::isDirectory).toList();
        for (final Path one : replaced) {
            workspace.warnings.add(
                    "the project's own directory %s replaces the installed package of that name"
                            .formatted(one.getFileName()));
        }
        return FileListing.of(packages, replaced::contains);
    }

    private void install(final BuildWorkspace workspace) throws IOException {
        final Optional<Requirements> exported = exported(workspace);
        final PythonProject listing = exported.isPresent() ? null : listingProject();
        final List<String> more = wsgiApp.isEmpty() ? List.of() : List.of("werkzeug");
        final Path target = workspace.emptied(PACKAGES);
        new PythonInstaller(
                        workspace,
                        workspace.copyOf(request.path()),
                        request,
                        project != null && project.indexSettings != null)
                .install(exported.orElse(plain), listing, more, target);
        if (exported.isPresent() && FileTrees.list(target).isEmpty()) {
            throw new BuildFailure(
                    "no package of %s is for %s: check the project's version of Python"
                            .formatted(export.lock().getFileName(), request.runtime()));
        }
    }

    /** Returns nothing if uv or pip must read the project's own list instead. */
    private Optional<Requirements> exported(final BuildWorkspace workspace) throws IOException {
        try {
            return export == null ? Optional.empty() : Optional.of(export.run(workspace));
        } catch (final BuildFailure failure) {
            if (needsExport()) {
                throw failure;
            }
            checkPlainList(workspace.tools);
            return Optional.empty();
        }
    }

    /** Each installed distribution lists its files in {@code RECORD}. */
    private static void removeEarlierInstallations(final Map<String, Path> own, final Path packages)
            throws IOException {
        final Set<String> installed =
                FileTrees.list(packages).stream()
                        .map(one -> RECORD.matcher(one.getFileName() + "/RECORD"))
                        .filter(Matcher::matches)
                        .map(one -> Requirements.normalized(one.group(3)))
                        .collect(Collectors.toSet());
        for (final Map.Entry<String, Path> file : Map.copyOf(own).entrySet()) {
            final Matcher record = RECORD.matcher(file.getKey());
            if (record.matches() && installed.contains(Requirements.normalized(record.group(3)))) {
                for (final String line : SourceIndex.text(file.getValue()).lines().toList()) {
                    own.remove(record.group(1) + line.replaceAll("^\"|\"?,[^,]*,[^,]*$", ""));
                }
                own.keySet().removeIf(name -> name.startsWith(record.group(1) + record.group(2)));
            }
        }
    }

    private Map<String, Path> wsgiFiles(final BuildWorkspace workspace) throws IOException {
        final Path plugin = NpmPackages.install(workspace, WSGI, WSGI_VERSION);
        final Map<String, Path> files = new HashMap<>();
        List.of(WSGI_HANDLER, "serverless_wsgi.py")
                .forEach(name -> files.put(name, plugin.resolve(name)));
        files.put(
                '.' + WSGI,
                Files.write(workspace.own("wsgi.json"), Json.bytes(Map.of("app", wsgiApp))));
        return files;
    }
}
