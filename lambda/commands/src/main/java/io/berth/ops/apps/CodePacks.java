package io.berth.ops.apps;

import io.berth.build.BuildRequest;
import io.berth.build.Builder;
import io.berth.build.IgnoredSecrets;
import io.berth.build.NpmIgnore;
import io.berth.code.BadCode;
import io.berth.code.FileTrees;
import io.berth.deploy.AppCluster;
import io.berth.deploy.AppRecord;
import io.berth.deploy.Release;
import io.berth.deploy.Step;
import io.berth.document.Position;
import io.berth.errors.Errors;
import io.berth.functions.WorkerLabels;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.cli.Output;
import io.berth.ops.code.BuildOptions;
import io.berth.ops.code.ChangeWatch;
import io.berth.ops.code.EntryPoint;
import io.berth.ops.code.LocalBuilds;
import io.berth.ops.code.LocalCode;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.templates.Application;
import io.berth.templates.BuildStep;
import io.berth.templates.CodeSpec;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The zips and images of an application's functions and layers, which are valid until closed. */
final class CodePacks implements AutoCloseable {
    private final Map<Object, Archive> bySource = new HashMap<>();
    private final Map<String, Archive> functions = new HashMap<>();
    private final Map<String, Archive> layers = new HashMap<>();
    private final Set<String> problems = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /** These warnings last as long as the zips, which are packed only once. */
    private final Set<String> leftOutSecrets = new LinkedHashSet<>();

    private final Set<String> withoutHandler = new HashSet<>();
    private final List<String> unchecked = new ArrayList<>();
    private final LocalBuilds builds;
    private final ImagePacks images;
    private final boolean mayBuild;
    private String architecture = Builder.ownArchitecture();
    private boolean hasStep;
    private boolean mayRun;
    private Path scratch;

    CodePacks(final BuildOptions options, final Output output) {
        this(options, output, System.getenv());
    }

    CodePacks(
            final BuildOptions options,
            final Output output,
            final Map<String, String> environment) {
        builds = new LocalBuilds(options, output, environment);
        mayBuild = !options.isOff();
        images = new ImagePacks(builds, mayBuild, output);
    }

    /** Makes builds suit the cluster's workers instead of this machine. */
    void buildFor(final AppCluster cluster, final AppRecord record) throws IOException {
        images.useCluster(cluster, cluster.apps.load(record.current()).orElse(Release.EMPTY));
        if (mayBuild) {
            architecture =
                    WorkerLabels.architecture(cluster.catalog.nodes, cluster.tenant, architecture);
        }
    }

    /**
     * Packs and checks the code that needs no build, and runs nothing. It may be followed by {@link
     * #pack}, and the application may lack values.
     */
    void inspect(final Application application) {
        packAll(application, false);
    }

    /** Builds, packs and checks all code. A source that was packed before is not packed again. */
    void pack(final Application application) {
        // What is wrong with the other code is reported before a long build, not after it.
        packAll(application, false);
        if (problems.isEmpty() && !unchecked.isEmpty()) {
            packAll(application, true);
        }
        for (final FunctionSpec function : application.functions()) {
            if (problems.isEmpty()) {
                attempt(
                        function.code().position(),
                        "function " + function.name(),
                        () -> images.store(function));
            }
        }
    }

    /**
     * Returns the reasons for leaving out functions whose images are unavailable, by logical ID.
     */
    Map<String, String> leftOut() {
        return images.leftOut();
    }

    /** Returns a line for each build that has run, was taken from the cache or would run. */
    List<String> builds() {
        return builds.lines();
    }

    /** Returns a line for each piece of code that {@link #inspect} could not check. */
    List<String> unchecked() {
        return List.copyOf(unchecked);
    }

    private void packAll(final Application application, final boolean runsBuilds) {
        mayRun = runsBuilds;
        List.of(problems, warnings, withoutHandler, unchecked).forEach(Collection::clear);
        List.of(functions, layers).forEach(Map::clear);
        builds.resetReport();
        final BuildStep step = application.step();
        hasStep = step != null;
        if (step == null) {
            packEach(application);
        } else {
            attempt(step.position(), "the build step", () -> packAfter(step, application));
        }
    }

    private void packAfter(final BuildStep step, final Application application) throws IOException {
        final List<BuildRequest> requests = new ArrayList<>();
        application.layers().forEach(layer -> requests.add(requestOf(layer, architecture)));
        application.functions().stream()
                .filter(function -> !isPlaceholder(function.runtime()))
                .forEach(function -> requests.add(requestOf(function, Set.of(), architecture)));
        requests.removeIf(Objects::isNull);
        builds.resolve(step, requests, mayRun)
                .ifPresentOrElse(
                        copy -> packEach(step.movedTo(copy, application)),
                        () -> unchecked.add("the code, because the build step has not run yet"));
    }

    private void packEach(final Application application) {
        for (final LayerSpec layer : application.layers()) {
            attempt(layer.code().position(), "layer " + layer.name(), () -> pack(layer));
        }
        for (final FunctionSpec function : application.functions()) {
            attempt(
                    function.code().position(),
                    "function " + function.name(),
                    function.isImage()
                            ? () -> packImage(application, function)
                            : () -> pack(function));
        }
    }

    private void packImage(final Application application, final FunctionSpec function)
            throws IOException {
        final CodeSpec.Dockerfile build = ((CodeSpec.Image) function.code()).dockerfile();
        if (build != null
                        && isPlaceholder(build.file().toString())
                        && !application.missing().isEmpty()
                || !images.resolve(application, function, mayRun, warnings::add)) {
            unchecked.add(
                    "the image of function %s, which is not %s yet"
                            .formatted(function.name(), build == null ? "pulled" : "built"));
        }
    }

    private void pack(final LayerSpec layer) throws IOException {
        final String subject = "layer " + layer.name();
        final Archive archive =
                archiveOf(subject, layer.code(), false, requestOf(layer, architecture));
        if (archive != null) {
            CodeChecks.ofLayer(archive, layer, mayBuild)
                    .ifPresent(warning -> warnings.add(subject + ": " + warning));
            layers.put(layer.name(), archive);
        }
    }

    private void pack(final FunctionSpec function) throws IOException {
        final String subject = "function " + function.name();
        if (isPlaceholder(function.runtime()) || isPlaceholder(function.handler())) {
            unchecked.add("the code of " + subject + ", because a value is missing");
            return;
        }
        final List<Archive> own = function.layers().stream().map(layers::get).toList();
        if (function.layers().stream()
                .anyMatch(name -> !name.contains(":") && !layers.containsKey(name))) {
            unchecked.add("the code of " + subject + ", because its layer is not ready");
            return;
        }
        final Set<String> layerFiles =
                own.stream()
                        .filter(Objects::nonNull)
                        .flatMap(layer -> layer.names().stream())
                        .collect(Collectors.toSet());
        final Archive archive =
                archiveOf(
                        subject,
                        function.code(),
                        isJava(function),
                        requestOf(function, layerFiles, architecture));
        if (archive != null) {
            final CodeChecks checks = new CodeChecks(function, archive, own, mayBuild);
            warnings.addAll(checks.run());
            if (checks.lacksHandler()) {
                withoutHandler.add(function.name());
            }
            functions.put(function.name(), archive);
        }
    }

    private static boolean isPlaceholder(final String text) {
        return text.matches("(?s).*<.*>.*");
    }

    /** Returns null for code in the template. */
    static BuildRequest requestOf(
            final FunctionSpec function, final Set<String> layerFiles, final String architecture) {
        return function.code() instanceof CodeSpec.Local local
                ? new BuildRequest(
                        local.path(),
                        function.runtime(),
                        function.handler(),
                        new EntryPoint(
                                        FunctionRuntime.parse(function.runtime()),
                                        function.handler())
                                .files()
                                .toList(),
                        local.build(),
                        RuleSelection.of(local),
                        layerFiles,
                        function.layers().stream().anyMatch(name -> name.contains(":")),
                        architecture)
                : null;
    }

    /** A layer's runtime is its build method, or else the first one that it is compatible with. */
    private static BuildRequest requestOf(final LayerSpec layer, final String architecture) {
        if (!(layer.code() instanceof CodeSpec.Local local)) {
            return null;
        }
        final String runtime =
                Stream.concat(Stream.of(local.build().method()), layer.runtimes().stream())
                        .filter(name -> name.matches("(python|nodejs|java)\\d[\\w.]*"))
                        .findFirst()
                        .orElse("");
        return new BuildRequest(
                local.path(),
                runtime,
                null,
                List.of(),
                local.build(),
                RuleSelection.of(local),
                Set.of(),
                false,
                architecture);
    }

    /** Returns scans of the files that the application's zips are made of. */
    static List<ChangeWatch.Scan> scansOf(
            final Application application, final BuildOptions options) {
        final Map<Object, ChangeWatch.Scan> scans = new HashMap<>();
        final String any = Builder.ownArchitecture();
        if (application.step() != null && !options.isOff()) {
            scans.put(application.step(), LocalBuilds.scanOf(application.step()));
        }
        for (final LayerSpec layer : application.layers()) {
            addScan(scans, layer.code(), false, requestOf(layer, any), options);
        }
        for (final FunctionSpec function : application.functions()) {
            if (function.code() instanceof CodeSpec.Image image) {
                scans.put(
                        Arrays.asList(image.dockerfile(), image.archive()),
                        ImagePacks.scanOf(image));
            } else if (!isPlaceholder(function.runtime())) {
                addScan(
                        scans,
                        function.code(),
                        isJava(function),
                        requestOf(function, Set.of(), any),
                        options);
            }
        }
        return List.copyOf(scans.values());
    }

    private static void addScan(
            final Map<Object, ChangeWatch.Scan> scans,
            final CodeSpec code,
            final boolean isJava,
            final BuildRequest request,
            final BuildOptions options) {
        if (code instanceof CodeSpec.Local local) {
            scans.computeIfAbsent(
                    List.of(
                            sourceOf(local, isJava),
                            local.build().method(),
                            local.build().options()),
                    any ->
                            LocalBuilds.scanOf(
                                    request, options, () -> treeOf(local, pathOf(local, isJava))));
        }
    }

    Map<String, Release.Code> functionCode() {
        final Map<String, Release.Code> code = new HashMap<>(images.code());
        code.putAll(codeOf(functions));
        return code;
    }

    Map<String, Release.Code> layerCode() {
        return codeOf(layers);
    }

    /** Returns a line for each function or layer whose code cannot be deployed. */
    List<String> problems() {
        return List.copyOf(problems);
    }

    List<String> warnings() {
        return Stream.of(builds.warnings(), leftOutSecrets, warnings)
                .flatMap(Collection::stream)
                .map(builds::reworded)
                .distinct()
                .toList();
    }

    /** Returns the zips of a function and then of its layers, or none if one is not packed. */
    List<Archive> archivesOf(final FunctionSpec function) {
        final List<Archive> all =
                Stream.concat(
                                Stream.of(functions.get(function.name())),
                                function.layers().stream().map(layers::get))
                        .toList();
        return all.stream().anyMatch(Objects::isNull) ? List.of() : all;
    }

    /** Returns the functions whose code has no file for their handler. */
    Set<String> withoutHandler() {
        return withoutHandler;
    }

    void upload(final AppCluster cluster) throws IOException {
        final Set<String> stored = new HashSet<>();
        for (final Archive archive :
                Stream.concat(layers.values().stream(), functions.values().stream()).toList()) {
            if (stored.add(archive.digest())) {
                cluster.catalog.code.put(cluster.tenant, archive.digest(), archive.file());
            }
        }
    }

    private static Map<String, Release.Code> codeOf(final Map<String, Archive> archives) {
        return archives.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                Map.Entry::getKey, one -> Release.Code.of(one.getValue())));
    }

    private static boolean isJava(final FunctionSpec function) {
        return function.runtime().startsWith("java");
    }

    private void attempt(final Position position, final String subject, final Step packing) {
        try {
            packing.run();
        } catch (final IOException | BadCode ex) {
            final String file =
                    ex instanceof FileSystemException known ? known.getFile() + ": " : "";
            problems.add(
                    builds.reworded(position + ": " + subject + ": " + file + Errors.reason(ex)));
            // Nothing will be deployed, so further builds would only delay the report.
            mayRun = false;
        }
    }

    private static Object sourceOf(final CodeSpec code, final boolean isJava) {
        return code instanceof CodeSpec.Local local
                ? Arrays.asList(local.path().toAbsolutePath().normalize(), local.rules(), isJava)
                : List.of(((CodeSpec.Inline) code).fileName(), ((CodeSpec.Inline) code).text());
    }

    /** Returns null if the code cannot be known yet. */
    private Archive archiveOf(
            final String subject,
            final CodeSpec code,
            final boolean isJava,
            final BuildRequest request)
            throws IOException {
        if (request != null) {
            if (isPlaceholder(request.path().toString()) && !Files.exists(request.path())) {
                unchecked.add("the code of " + subject + ", because a value is missing");
                return null;
            }
            final LocalBuilds.Outcome outcome = builds.resolve(request, mayRun);
            if (outcome.isPending()) {
                unchecked.add("the code of " + subject + ", which is not built yet");
            }
            if (outcome.isPending() || outcome.archive() != null) {
                return outcome.archive();
            }
        }
        final NpmIgnore ignored = NpmIgnore.of(request);
        final Object source = List.of(sourceOf(code, isJava), ignored.toString());
        if (!bySource.containsKey(source)) {
            bySource.put(
                    source,
                    code instanceof CodeSpec.Local local
                            ? pack(local, isJava, ignored)
                            : pack((CodeSpec.Inline) code));
        }
        return bySource.get(source);
    }

    private static Path pathOf(final CodeSpec.Local code, final boolean isJava) throws IOException {
        return isJava ? LocalCode.built(code.path()) : code.path();
    }

    static SourceTree treeOf(final CodeSpec.Local code, final Path path) throws IOException {
        return code.rules() != null && Files.isDirectory(path)
                ? FileSelection.of(path, code.rules())
                : new SourceTree(path, FileSearch.TOOL_OUTPUT);
    }

    private Archive pack(final CodeSpec.Local code, final boolean isJava, final NpmIgnore ignored)
            throws IOException {
        if (!Files.exists(code.path())) {
            throw new BadCode(
                    code.path()
                            + " does not exist: correct the path, or "
                            + (hasStep && mayBuild
                                    ? "let the BuildCommand make it"
                                    : CodeChecks.howToBuild(code, mayBuild)));
        }
        final Path path = pathOf(code, isJava);
        if (LocalCode.isZip(path)) {
            return Archive.of(path);
        }
        final SourceTree tree = treeOf(code, path).without(ignored::excludes);
        IgnoredSecrets.in(path, code.rules() == null ? List.of() : code.rules().patterns())
                .removeFrom(tree)
                .ifPresent(leftOutSecrets::add);
        return tree.pack(newDirectory().resolve("code.zip"));
    }

    private Archive pack(final CodeSpec.Inline code) throws IOException {
        final Path directory = newDirectory();
        final Path file = directory.resolve(code.fileName()).normalize();
        if (!directory.equals(file.getParent())) {
            throw new BadCode("inline code needs a plain file name, not " + code.fileName());
        }
        return new SourceTree(Files.writeString(file, code.text()))
                .pack(newDirectory().resolve("code.zip"));
    }

    private Path newDirectory() throws IOException {
        if (scratch == null) {
            scratch = Files.createTempDirectory("berth-deploy");
        }
        return Files.createTempDirectory(scratch, "code");
    }

    @Override
    public void close() {
        images.close();
        builds.close();
        FileTrees.discard(scratch);
    }
}
