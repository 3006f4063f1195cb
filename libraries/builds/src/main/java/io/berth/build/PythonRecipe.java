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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Installs a Python project's requirements, and the adapter of {@code serverless-wsgi}. */
final class PythonRecipe extends BuildRecipe {
    private static final String IN_LAYER = "python";
    private static final String LIST = "requirements.txt";
    private static final String PACKAGES = "site-packages";
    private static final Pattern RECORD =
            Pattern.compile(
                    "((?:python/(?:lib/[^/]+/site-packages/)?)?)(([\\w.]+)-[^/]*\\.dist-info/)RECORD");
    private static final String WSGI = "serverless-wsgi";
    private static final String WSGI_VERSION = "3.1.0";
    private static final String WSGI_HANDLER = "wsgi_handler.py";

    /** Null if the project lists nothing. */
    private final Requirements requirements;

    /** Null unless there are listed packages to install. */
    private final PythonProject project;

    private final List<String> missing;
    private final String wsgiApp;

    private PythonRecipe(final BuildRequest request, final SourceIndex index) throws IOException {
        super(request, index);
        final Path path = request.path();
        final String name = request.settings().option(BuildSettings.REQUIREMENTS, LIST);
        final Optional<Requirements> nested =
                request.isLayer()
                        ? Requirements.in(path.resolve(IN_LAYER), name)
                        : Optional.empty();
        requirements = nested.isPresent() ? nested.get() : Requirements.in(path, name).orElse(null);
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
                        ? request.settings().option(BuildSettings.WSGI_APP, "")
                        : "";
        if (installs() && requirements != null) {
            final Path directory =
                    requirements.isProject() ? requirements.file().getParent() : path;
            project =
                    index.remembered(
                            () -> new PythonProject(directory, index), "python", directory);
        } else {
            project = null;
        }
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
        return recipe.installs() || recipe.isWrapped() ? Optional.of(recipe) : Optional.empty();
    }

    private boolean installs() {
        return requirements != null && !requirements.lines().isEmpty() || !wsgiApp.isEmpty();
    }

    /** SAM moves the files of a layer with a build method to where the runtime looks. */
    private boolean isWrapped() {
        return request.isLayer()
                && request.settings().method().startsWith(IN_LAYER)
                && !Files.isDirectory(request.path().resolve(IN_LAYER));
    }

    @Override
    String tool() {
        return "uv or pip";
    }

    @Override
    void check(final Tools tools) throws IOException {
        if (project != null
                && (requirements.isProject()
                        || tools.find("uv").isPresent() && !requirements.namesAnIndex())) {
            project.checkSettings();
        }
        if (installs()) {
            PythonInstaller.check(tools, requirements, listingProject());
        }
        if (!wsgiApp.isEmpty()) {
            tools.require("npm", "install Node.js, whose npm then fetches " + WSGI);
        }
    }

    /** Only warns, because pip's own settings may name the right index. */
    @Override
    Optional<String> warning(final Tools tools) throws IOException {
        if (project == null || requirements.isProject() || requirements.namesAnIndex()) {
            return Optional.empty();
        }
        final String remedy =
                project.pinsAnIndexFor(requirements)
                        ? "it overrides tool.uv.sources: delete it"
                        : project.indexSettings != null && tools.find("uv").isEmpty()
                                ? "pip ignores " + project.indexSettings + ": install uv"
                                : null;
        return Optional.ofNullable(remedy)
                .map(
                        it ->
                                "the packages in %s may come from the public index, because %s, or name the index in it"
                                        .formatted(requirements.file(), it));
    }

    @Override
    Optional<Path> lock() {
        return Optional.ofNullable(listingProject())
                .filter(PythonProject::isLocked)
                .map(one -> one.top.resolve(PythonProject.LOCK));
    }

    /** Returns null unless a {@code pyproject.toml} lists the packages. */
    private PythonProject listingProject() {
        return project != null && requirements.isProject() ? project : null;
    }

    @Override
    List<Path> roots() {
        final List<Path> roots = new ArrayList<>(List.of(request.path()));
        if (requirements != null) {
            roots.addAll(requirements.parts());
        }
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
        return fileName.matches(".*(requirements|constraints).*\\.txt|pyproject\\.toml");
    }

    @Override
    boolean packsSources() {
        return true;
    }

    @Override
    boolean skipsExcluded() throws IOException {
        if (request.selection() == null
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
                installs(),
                isWrapped(),
                wsgiApp);
    }

    @Override
    Fallback fallback() throws IOException {
        if (isWrapped() || !wsgiApp.isEmpty()) {
            return Fallback.NEVER;
        }
        return request.isLayer() && !missing.isEmpty()
                ? Fallback.IF_IT_STARTS
                : Imports.PYTHON.without(missing, request.path(), request, index);
    }

    @Override
    String need() {
        if (!missing.isEmpty()) {
            return Imports.lack(requirements.file(), missing);
        }
        if (isWrapped()) {
            return "its files are not in the directory python, where the runtime looks";
        }
        return wsgiApp.isEmpty()
                ? Imports.doubt(requirements.file())
                : "the handler of " + WSGI + " is missing";
    }

    @Override
    Product run(final BuildWorkspace workspace) throws IOException {
        final Map<String, Path> own = workspace.copiesOf(index.selected(request, request.path()));
        final Product product = new Product();
        if (installs()) {
            product.add(request.prefix(IN_LAYER), packages(workspace, own));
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
        final boolean hasPaths = hasPaths();
        final List<Path> read =
                workspace.inputs().stream()
                        .filter(
                                file ->
                                        hasPaths
                                                || file.toString()
                                                        .matches(
                                                                "(?s).*\\.(txt|in|toml|lock|whl|gz|zip)")
                                                || requirements != null
                                                        && requirements.parts().contains(file))
                        .toList();
        workspace.once(
                PACKAGES,
                index.digestOf(request.path(), read) + settings() + Builder.FORMAT,
                () ->
                        new PythonInstaller(workspace, workspace.copyOf(request.path()), request)
                                .install(
                                        requirements,
                                        listingProject(),
                                        wsgiApp.isEmpty() ? List.of() : List.of("werkzeug"),
                                        workspace.emptied(PACKAGES)));
        final Path packages = workspace.own(PACKAGES);
        removeEarlierInstallations(own, packages);
        // A package that the project has copied must not be mixed with another version's files.
        final Set<String> copied =
                own.keySet().stream()
                        .filter(name -> name.matches("\\w+/__init__\\.py"))
                        .map(name -> name.substring(0, name.indexOf('/')))
                        .collect(Collectors.toSet());
        copied.stream()
                .filter(name -> Files.isDirectory(packages.resolve(name)))
                .sorted()
                .forEach(
                        name ->
                                workspace
                                        .tools
                                        .progress()
                                        .announce(
                                                "warning: the project's own directory %s replaces the installed package of that name"
                                                        .formatted(name)));
        return FileListing.of(
                packages,
                one ->
                        one.getParent().equals(packages)
                                && copied.contains(one.getFileName().toString()));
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
                SourceIndex.text(file.getValue())
                        .lines()
                        .forEach(
                                line ->
                                        own.remove(
                                                record.group(1)
                                                        + line.replaceAll(
                                                                "^\"|\"?,[^,]*,[^,]*$", "")));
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
