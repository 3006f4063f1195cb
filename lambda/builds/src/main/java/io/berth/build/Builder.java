package io.berth.build;

import io.berth.code.BadCode;
import io.berth.code.RuntimeLabels;
import io.berth.errors.Errors;
import io.berth.packaging.Archive;
import io.berth.storage.Sha256;
import io.berth.templates.BuildSettings;
import io.berth.templates.BuildStep;
import io.berth.templates.CodeSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Builds the code of one deployment. It assumes that the sources do not change meanwhile, and runs
 * each distinct build once. Not thread safe.
 */
public final class Builder {
    /** A change of any recipe's result needs a new number, so that old results are not used. */
    static final int FORMAT = 7;

    private static final int WORKSPACE_DIGITS = 16;

    private final BuildCache cache;
    private final SourceIndex index;
    private final Tools tools;
    private final boolean isForced;
    private final Map<List<Object>, Build> builds = new HashMap<>();
    private final Map<List<Object>, ImageBuild> images = new HashMap<>();
    private final Set<Path> cleared = new HashSet<>();

    /** The digest of the inputs as they were copied, by the name of the copy. */
    private final Map<String, String> copies = new HashMap<>();

    private final Set<String> titles = new HashSet<>();
    private boolean isTrimmed;

    /** The files that builds read. No other command's inputs have the same {@code name}. */
    private record Inputs(SortedSet<Path> files, BuildVariables variables, String name) {}

    /**
     * @param environment the variables of the tools, with the {@code PATH}.
     * @param isForced whether earlier results and installed packages are ignored.
     */
    public Builder(
            final Path cacheDirectory,
            final Map<String, String> environment,
            final BuildProgress progress,
            final boolean isForced) {
        cache = new BuildCache(cacheDirectory.toAbsolutePath().normalize());
        index = new SourceIndex(cache.directory);
        tools = new Tools(environment, progress);
        this.isForced = isForced;
    }

    /** Lets a result of the user's own build count as built, unless a source is newer. */
    public void keepOwnResults() {
        index.keepsOwnResults = true;
    }

    /** Returns the step that precedes all other builds, which read {@code sources}. */
    public StepBuild jobFor(final BuildStep step, final List<Path> sources) throws IOException {
        return new StepBuild(step, sources, cache, tools, isForced);
    }

    /** Returns the build that the code needs, or nothing if it is ready. It runs no program. */
    public Optional<Job> jobFor(final BuildRequest request) throws IOException {
        final Optional<BuildRecipe> recipe = Recipes.choose(request, index);
        if (recipe.isEmpty()) {
            return Optional.empty();
        }
        final List<Object> settings =
                Arrays.asList(
                        FORMAT,
                        recipe.get().getClass().getSimpleName(),
                        request.isLayer(),
                        request.selection(),
                        recipe.get().settings());
        return Optional.of(
                new Job(
                        recipe.get(),
                        builds.computeIfAbsent(
                                List.of(request.path(), settings.toString()),
                                any -> new Build(recipe.get(), settings.toString()))));
    }

    /** Returns the build of an image for an architecture. It runs no program. */
    public ImageBuild jobFor(final CodeSpec.Dockerfile source, final String architecture)
            throws IOException {
        final List<Object> key = List.of(source, architecture);
        if (!images.containsKey(key)) {
            images.put(key, new ImageBuild(source, architecture, cache, tools, isForced));
        }
        return images.get(key);
    }

    /**
     * Returns a warning if the code has a list of packages that no build installs. Throws {@link
     * BuildFailure} if a list is malformed.
     */
    public Optional<String> checkLists(final BuildRequest request) throws IOException {
        if (request.settings() == BuildSettings.NONE) {
            return Optional.empty();
        }
        return index.remembered(
                () -> {
                    Recipes.checkSyntax(request, index);
                    return Recipes.ignoredListOf(request);
                },
                "ignored",
                request.path(),
                request.runtime());
    }

    /** The build of one function or layer, which others may share. */
    public final class Job {
        private final BuildRecipe recipe;
        private final Build build;

        private Job(final BuildRecipe recipe, final Build build) {
            this.recipe = recipe;
            this.build = build;
        }

        /** Returns a text such as {@code src with npm}. */
        public String title() {
            return build.title();
        }

        /** Returns a text such as {@code " from src/uv.lock"}, which is empty without a lock. */
        public String origin() {
            return recipe.lock().map(lock -> " from " + shown(lock)).orElse("");
        }

        /** Returns what the files lack without the build, as a sentence, or an empty text. */
        public String need() throws IOException {
            return recipe.need();
        }

        /** Returns the files and directories whose changes can change the result. */
        public List<Path> sources() throws IOException {
            final List<Path> roots = recipe.roots();
            final Set<Path> all = new HashSet<>(roots);
            build.inputs().files().stream()
                    .filter(file -> roots.stream().noneMatch(file::startsWith))
                    .forEach(all::add);
            if (skipsExcluded()) {
                all.remove(recipe.directory());
            }
            return all.stream().sorted().toList();
        }

        /** Returns whether the template's selection counts besides {@link #sources}. */
        public boolean skipsExcluded() throws IOException {
            return recipe.skipsExcluded();
        }

        /** Returns the result of an earlier build of the same inputs. It runs no program. */
        public Optional<Archive> cached() throws IOException {
            return build.cached();
        }

        /** Returns whether this command has run the build. */
        public boolean hasRun() {
            return build.hasRun;
        }

        /** Returns what the user should know about the result. */
        public List<String> warnings() {
            return build.warnings;
        }

        /** Throws {@link BuildFailure} if a tool is missing. It runs no program. */
        public void check() throws IOException {
            recipe.check(tools);
        }

        /** Returns the result, or throws {@link BadCode}. */
        public Archive run() throws IOException {
            return build.run();
        }

        /** Returns whether the files may be deployed as they are if the build fails. */
        public boolean isDispensable() throws IOException {
            return recipe.isDispensable();
        }
    }

    private final class Build {
        private final BuildRecipe recipe;
        private final String settings;
        private Inputs inputs;
        private List<Path> secrets;
        private String distinction = "";
        private String key;
        private Archive result;
        private List<String> warnings = List.of();
        private BadCode failure;
        private boolean hasRun;

        Build(final BuildRecipe recipe, final String settings) {
            this.recipe = recipe;
            this.settings = settings;
            if (!titles.add(title()) && !recipe.request.isLayer()) {
                distinction = " for " + recipe.request.handler();
            }
        }

        String title() {
            return shown(recipe.directory()) + " with " + recipe.tool() + distinction;
        }

        Inputs inputs() throws IOException {
            if (inputs == null) {
                final SourceIndex.Lookup<Inputs> search =
                        () -> {
                            final SortedSet<Path> files = index.inputsOf(recipe);
                            return new Inputs(
                                    files,
                                    BuildVariables.of(tools, files, ""),
                                    UUID.randomUUID().toString());
                        };
                inputs =
                        recipe.sharesCopy()
                                ? index.remembered(
                                        search,
                                        "inputs",
                                        recipe.directory(),
                                        recipe.roots(),
                                        recipe.request.patterns(),
                                        recipe.packsSources())
                                : search.run();
            }
            return inputs;
        }

        Optional<Archive> cached() throws IOException {
            if (key == null) {
                final SourceIndex.Lookup<String> digest =
                        () -> index.digestOf(recipe.directory(), inputs.files());
                secrets = recipe.secretsAmong(inputs().files());
                key = keyOf(index.remembered(digest, "digest", inputs.name()));
                result = isForced ? null : cache.find(key).orElse(null);
                warnings = result == null ? warnings : cache.warningsOf(key);
            }
            return Optional.ofNullable(result);
        }

        private String keyOf(final String digestOfFiles) {
            // The ignore files that name the secrets need not be among the inputs.
            final List<Path> leftOut =
                    secrets.stream().map(recipe.directory()::relativize).toList();
            return digestOf(settings + inputs.variables().digest() + leftOut + digestOfFiles);
        }

        Archive run() throws IOException {
            if (cached().isEmpty() && failure == null) {
                try {
                    recipe.check(tools);
                    build();
                } catch (final BadCode ex) {
                    failure = ex;
                } catch (final IOException ex) {
                    failure = unwritable(ex);
                }
            }
            if (failure != null) {
                throw failure;
            }
            return result;
        }

        /** A file that was saved since it was read must not be stored under its old digest. */
        private void copyTo(final BuildWorkspace workspace) throws IOException {
            workspace.copy(!recipe.readsPackages());
            final Path base = workspace.copyOf(recipe.directory());
            final List<Path> files = inputs.files().stream().map(workspace::copyOf).toList();
            copies.put(inputs.name(), new SourceIndex(null).digestOf(base, files));
        }

        private void build() throws IOException {
            final long startNs = System.nanoTime();
            tools.say("building " + title());
            if (!isTrimmed) {
                cache.trim();
                isTrimmed = true;
            }
            final Path directory =
                    cache.workspace(
                            workspaceName(recipe.getClass().getName() + recipe.directory()));
            try (BuildWorkspace workspace =
                    new BuildWorkspace(directory, tools.with(inputs.variables()))) {
                if (isForced && cleared.add(directory)) {
                    workspace.clear();
                }
                workspace.use(inputs.files(), inputs.variables());
                workspace.once(BuildWorkspace.COPY, inputs.name(), () -> copyTo(workspace));
                key = keyOf(copies.get(inputs.name()));
                final Product product = recipe.run(workspace);
                final Set<Path> others =
                        inputs.files().stream()
                                .filter(file -> !secrets.contains(file))
                                .map(workspace::copyOf)
                                .collect(Collectors.toSet());
                IgnoredSecrets.noteOf(product.removeCopiesOf(secrets, others))
                        .ifPresent(workspace.warnings::add);
                result = cache.store(key, product, workspace.warnings);
                warnings = cache.warningsOf(key);
            }
            hasRun = true;
            tools.say(builtLine(title(), startNs));
        }
    }

    /** Returns Lambda's name of this machine's processor. */
    public static String ownArchitecture() {
        return System.getProperty("os.arch").matches("aarch64|arm64")
                ? RuntimeLabels.ARM
                : RuntimeLabels.X86;
    }

    /** Returns the size and time of each file that a build would read at these paths. */
    public static Map<Path, List<Long>> stampsOf(
            final List<Path> sources, final Path cacheDirectory) throws IOException {
        final SourceIndex index = new SourceIndex(cacheDirectory);
        final Map<Path, List<Long>> stamps = new HashMap<>();
        for (final Path source : sources) {
            for (final Path file :
                    Files.isDirectory(source) ? index.filesIn(source).values() : List.of(source)) {
                stamps.put(file, List.of(file.toFile().length(), file.toFile().lastModified()));
            }
        }
        return stamps;
    }

    private static String digestOf(final String text) {
        return Sha256.of(text.getBytes(StandardCharsets.UTF_8));
    }

    static String workspaceName(final String identity) {
        return digestOf(identity).substring(0, WORKSPACE_DIGITS);
    }

    static String shown(final Path path) {
        final Path here = Path.of("").toAbsolutePath();
        return String.valueOf(
                path.equals(here)
                        ? path.getFileName()
                        : path.startsWith(here) ? here.relativize(path) : path);
    }

    static String builtLine(final String title, final long startNs) {
        return String.format(
                Locale.ROOT, "built %s in %.1f s", title, (System.nanoTime() - startNs) / 1e9);
    }

    static BuildFailure unwritable(final IOException failure) {
        return new BuildFailure(
                "its build cannot run: %s%s; BERTH_BUILD_CACHE can name another directory for builds"
                        .formatted(
                                failure instanceof FileSystemException known
                                        ? known.getFile() + ": "
                                        : "",
                                Errors.reason(failure)),
                "",
                true);
    }
}
