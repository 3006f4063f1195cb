package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A directory with a {@code package.json}, whose packages the tool of its lock file installs. */
final class NodeProject {
    static final String MANIFEST = "package.json";
    static final String MODULES = "node_modules";

    private static final String STEP = "packages";
    private static final String GENERATED = "generated";
    private static final String LOCAL_VERSION = "(file:|\\.)[ -~]*";
    private static final String PNPM_WORKSPACE = "pnpm-workspace.yaml";
    private static final List<String> INSTALL_SCRIPTS =
            List.of("preinstall", "install", "postinstall", "prepare");
    private static final List<String> FILES =
            List.of(
                    MANIFEST,
                    NpmLock.FILE,
                    "npm-shrinkwrap.json",
                    "pnpm-lock.yaml",
                    PNPM_WORKSPACE,
                    "yarn.lock",
                    ".npmrc",
                    ".yarnrc",
                    ".yarnrc.yml",
                    ".yarn",
                    "patches",
                    "tsconfig.json");

    final Path directory;

    /** The root of the workspace, or else the project's own directory. */
    private final Path top;

    private final BuildRequest request;
    private final SourceIndex index;
    private final String manager;

    NodeProject(final Path directory, final BuildRequest request, final SourceIndex index)
            throws IOException {
        this.directory = directory;
        this.request = request;
        this.index = index;
        top = workspaceOf(directory, index).orElse(directory);
        manager = managerOf(top, index.manifestOf(top).path("packageManager").asText());
    }

    private static String managerOf(final Path top, final String declared) {
        final boolean hasNpmLock = Files.exists(top.resolve(NpmLock.FILE));
        if (declared.matches("(npm|pnpm|yarn)@.*")) {
            return declared.substring(0, declared.indexOf('@'));
        }
        if (Files.exists(top.resolve("pnpm-lock.yaml"))
                || Files.exists(top.resolve(PNPM_WORKSPACE))) {
            return "pnpm";
        }
        return Files.exists(top.resolve("yarn.lock")) && !hasNpmLock ? "yarn" : "npm";
    }

    private static Optional<Path> workspaceOf(final Path member, final SourceIndex index)
            throws IOException {
        for (final Path up : SourceIndex.upwards(member)) {
            if (isMember(up, member, index)) {
                return Optional.of(up);
            }
        }
        return Optional.empty();
    }

    private static boolean isMember(final Path top, final Path member, final SourceIndex index)
            throws IOException {
        final JsonNode declared = index.manifestOf(top).path("workspaces");
        return Stream.concat(
                        (declared.isObject() ? declared.path("packages") : declared)
                                .valueStream()
                                .map(JsonNode::asText),
                        SourceIndex.text(top.resolve(PNPM_WORKSPACE))
                                .lines()
                                .flatMap(line -> Stream.of(line.split("[\\s'\",\\[\\]]+"))))
                .map(pattern -> pattern.replaceAll("^\\./|/$", ""))
                .filter(pattern -> pattern.matches("[\\w@*][\\w@.*/-]*"))
                .anyMatch(pattern -> SourceIndex.matches(pattern, top.relativize(member)));
    }

    String manager() {
        return manager.equals("yarn") ? "Yarn" : manager;
    }

    void check(final Tools tools) {
        for (final String name : List.of("bun.lock", "bun.lockb")) {
            if (lock().isEmpty() && Files.exists(top.resolve(name))) {
                throw new BuildFailure(
                        "npm would ignore the versions in %s: run 'npm install' to make %s, or give --no-build"
                                .formatted(top.resolve(name), NpmLock.FILE));
            }
        }
        tools.require(
                manager,
                manager.equals("npm")
                        ? "install Node.js"
                        : "the project's lock file is for it, so run 'npm install --global %s'"
                                .formatted(manager));
    }

    /** Returns the packages that the code needs at run time. */
    List<String> dependencies() throws IOException {
        final JsonNode manifest = index.manifestOf(directory);
        return Stream.of(
                        namesIn(manifest, "dependencies"),
                        namesIn(manifest, "optionalDependencies"),
                        importedFromRoot())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    /** Returns the packages of the workspace's root, which Node finds from each member. */
    List<String> sharedDependencies() throws IOException {
        return top.equals(directory) ? List.of() : namesIn(index.manifestOf(top), "dependencies");
    }

    /** Returns those packages of the workspace's root that the member's own files import. */
    private List<String> importedFromRoot() throws IOException {
        final List<String> names = new ArrayList<>(sharedDependencies());
        if (!names.isEmpty()) {
            names.retainAll(Imports.in(directory, request, index));
        }
        return names;
    }

    List<String> developmentDependencies() throws IOException {
        return Stream.concat(
                        namesIn(index.manifestOf(directory), "devDependencies").stream(),
                        namesIn(index.manifestOf(top), "devDependencies").stream())
                .toList();
    }

    /** Returns the dependencies that neither the project's directory nor a layer has. */
    List<String> missing() throws IOException {
        final String inLayer = "nodejs/" + MODULES + "/%s/" + MANIFEST;
        return namesIn(index.manifestOf(directory), "dependencies").stream()
                .filter(name -> !Files.exists(directory.resolve(MODULES).resolve(name)))
                .filter(name -> !request.layerFiles().contains(inLayer.formatted(name)))
                .toList();
    }

    static List<String> namesIn(final JsonNode manifest, final String field) {
        return manifest.path(field)
                .propertyStream()
                .map(Map.Entry::getKey)
                .filter(name -> name.matches("(@[\\w.~-]+/)?[\\w~-][\\w.~-]*"))
                .toList();
    }

    boolean hasScript(final String name) throws IOException {
        return index.manifestOf(directory).path("scripts").has(name);
    }

    /** Returns the files that an installation reads, with the other members of a workspace. */
    List<Path> roots() throws IOException {
        return index.remembered(this::findRoots, "roots", directory);
    }

    private List<Path> findRoots() throws IOException {
        final List<Path> roots = new ArrayList<>();
        FILES.forEach(name -> roots.addAll(List.of(top.resolve(name), directory.resolve(name))));
        for (final Path file :
                top.equals(directory) && !isWorkspace()
                        ? List.<Path>of()
                        : index.filesIn(top).values()) {
            if (file.endsWith(MANIFEST) && isMember(top, file.getParent(), index)) {
                roots.add(file.getParent());
            }
        }
        return roots.stream().distinct().toList();
    }

    private boolean isWorkspace() throws IOException {
        return index.manifestOf(top).has("workspaces") || Files.exists(top.resolve(PNPM_WORKSPACE));
    }

    /** Returns whether an installation runs no script of the project and reads no local package. */
    boolean readsOnlyManifests() throws IOException {
        final JsonNode manifest = index.manifestOf(directory);
        return !isWorkspace()
                && INSTALL_SCRIPTS.stream().noneMatch(manifest.path("scripts")::has)
                && !manifest.toString().matches("(?s).*\"(file:|link:|portal:|\\.\\.?/).*");
    }

    static boolean hasReferences(final String fileName) {
        return fileName.matches("package\\.json|tsconfig.*\\.json");
    }

    /**
     * Installs the packages in the workspace, unless they are there.
     *
     * @param forDevelopment whether {@code devDependencies} are needed too.
     */
    void install(final BuildWorkspace workspace, final boolean forDevelopment) throws IOException {
        final List<String> scripts = new ArrayList<>();
        final List<Path> copied = new ArrayList<>();
        final List<Path> owners = new ArrayList<>(List.of(top, directory));
        roots().stream().filter(Files::isDirectory).forEach(owners::add);
        for (final Path owner : owners) {
            final JsonNode manifest = index.manifestOf(owner);
            if (INSTALL_SCRIPTS.stream().anyMatch(manifest.path("scripts")::has)) {
                INSTALL_SCRIPTS.forEach(
                        name -> scripts.add(manifest.path("scripts").path(name).asText()));
            }
            // pnpm and Yarn copy the packages that a path names, so their files count too.
            Stream.of("dependencies", "devDependencies", "optionalDependencies")
                    .flatMap(field -> manifest.path(field).valueStream())
                    .map(JsonNode::asText)
                    .filter(version -> !manager.equals("npm") && version.matches(LOCAL_VERSION))
                    .map(path -> owner.resolve(path.replaceFirst("^file:", "")).normalize())
                    .forEach(copied::add);
        }
        final List<Path> read = new ArrayList<>(workspace.inputs());
        read.removeIf(
                file -> !isRead(file, scripts) && copied.stream().noneMatch(file::startsWith));
        final String key = index.digestOf(top, read) + request.architecture() + manager;
        // Install scripts use development tools.
        final boolean isWhole =
                forDevelopment || !scripts.isEmpty() || workspace.isDone(STEP, key + true);
        workspace.once(
                STEP,
                key + isWhole,
                () -> {
                    FileTrees.delete(workspace.copyOf(top).resolve(MODULES));
                    FileTrees.delete(workspace.copyOf(directory).resolve(MODULES));
                    installNow(workspace, isWhole);
                    recordGenerated(workspace, !scripts.isEmpty());
                });
        // Each new copy starts without what the scripts wrote among the sources.
        if (!generated(workspace).stream().allMatch(Files::exists)) {
            installNow(workspace, isWhole);
            recordGenerated(workspace, true);
        }
    }

    /** Install scripts run the files that they name, and generate code from such as schemas. */
    private boolean isRead(final Path file, final List<String> scripts) {
        final String name = file.getFileName().toString();
        return FILES.contains(name)
                || name.endsWith(".tgz")
                || name.endsWith(".patch")
                || !scripts.isEmpty()
                        && (!EsbuildRecipe.isScript(name)
                                || scripts.stream().anyMatch(script -> script.contains(name)))
                || !manager.equals("npm") && !file.startsWith(top);
    }

    /** Returns the files that install scripts have written outside {@code node_modules}. */
    List<Path> generated(final BuildWorkspace workspace) throws IOException {
        return SourceIndex.text(workspace.own(GENERATED))
                .lines()
                .map(workspace.copyOf(top)::resolve)
                .toList();
    }

    private void recordGenerated(final BuildWorkspace workspace, final boolean hasScripts)
            throws IOException {
        final Map<String, Path> files =
                hasScripts ? new SourceIndex(null).filesIn(workspace.copyOf(top)) : Map.of();
        Files.write(
                workspace.own(GENERATED),
                files.keySet().stream()
                        .filter(name -> !workspace.inputs().contains(top.resolve(name)))
                        .filter(name -> !FILES.contains(name.split("/")[0]))
                        .filter(name -> !name.contains(EsbuildRecipe.OUTPUT))
                        .toList());
    }

    private void installNow(final BuildWorkspace workspace, final boolean isWhole)
            throws IOException {
        final Path lock = workspace.copyOf(lock().orElse(top.resolve(lockNames().get(0))));
        final byte[] before = Files.exists(lock) ? Files.readAllBytes(lock) : null;
        new NodeInstaller(workspace, manager, request)
                .install(workspace.copyOf(top), dependencies(), isWhole);
        // The project's own lock is restored, so that a cached installation gives the same result.
        // Yarn 2 and newer run scripts only with the lock that they have written.
        if (SourceIndex.text(lock).contains(NodeInstaller.OF_NEWER_YARN)) {
            return;
        }
        if (before == null) {
            Files.deleteIfExists(lock);
        } else if (!Arrays.equals(before, Files.readAllBytes(lock))) {
            final Set<String> chosen = versionsIn(lock);
            Files.write(lock, before);
            // Yarn 1 drops the development packages of members, which changes no version.
            if (!versionsIn(lock).containsAll(chosen)) {
                workspace.warnings.add(
                        "%s had to update %s, so a version may not be the tested one: run '%1$s install'"
                                .formatted(manager, lock.getFileName()));
            }
        }
    }

    private static Set<String> versionsIn(final Path lock) throws IOException {
        return SourceIndex.text(lock)
                .lines()
                .map(line -> line.strip().replaceFirst(",$", ""))
                .filter(line -> line.matches("\"?(version|resolved|resolution)\\b.*"))
                .collect(Collectors.toSet());
    }

    void runScript(final BuildWorkspace workspace, final String name) throws IOException {
        new NodeInstaller(workspace, manager, request)
                .run(workspace.copyOf(directory), List.of("run", name));
    }

    /** Returns the lock file that the tool installs from. */
    Optional<Path> lock() {
        return lockNames().stream()
                .map(top::resolve)
                .filter(Files::exists)
                .reduce((first, last) -> last);
    }

    /** Returns the names of lock files. The tool creates the first, but prefers a later one. */
    private List<String> lockNames() {
        return switch (manager) {
            case "pnpm" -> List.of("pnpm-lock.yaml");
            case "yarn" -> List.of("yarn.lock");
            default -> List.of(NpmLock.FILE, "npm-shrinkwrap.json");
        };
    }

    /** Returns the packages that the project's own files need. */
    List<String> ownNeeds() throws IOException {
        return Stream.concat(
                        PackageTree.neededBy(index.manifestOf(directory)).stream(),
                        importedFromRoot().stream())
                .toList();
    }

    /** Returns the packages to deploy. The files of a workspace's root include its members. */
    List<String> needed() throws IOException {
        final List<String> names = new ArrayList<>(ownNeeds());
        for (final Path member : roots()) {
            if (top.equals(directory) && Files.isDirectory(member)) {
                names.addAll(PackageTree.neededBy(index.manifestOf(member)));
            }
        }
        return names;
    }

    /** Returns the names of the workspace's members whose entry point is TypeScript. */
    List<String> typeScriptMembers() throws IOException {
        final List<String> names = new ArrayList<>();
        for (final Path member : roots().stream().filter(Files::isDirectory).toList()) {
            final JsonNode manifest = index.manifestOf(member);
            if (Stream.of("main", "module", "exports")
                    .map(field -> manifest.path(field).toString())
                    .anyMatch(entry -> entry.matches(".*(?<!\\.d)\\.[cm]?tsx?\".*"))) {
                names.add(manifest.path("name").asText());
            }
        }
        return names;
    }
}
