package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.config.TextFile;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import io.berth.templates.SourceTimes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a project's files, each directory once, since many functions may share one. */
final class SourceIndex {
    private static final int MAX_TEXT_BYTES = 8 << 20;

    /** A path such as {@code ../shared/db} in an import, a manifest or a Makefile. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?<![\\w./-])\\.{1,2}/[^\\s'\"`<>*,;:()\\[\\]$\\\\]{1,300}+");

    /** In {@code package.json}, such a path needs no dot. */
    private static final Pattern LOCAL_PACKAGE =
            Pattern.compile("(?<=\"(?:file|link|portal):)[\\w@][^\"]{0,300}+");

    private static final Pattern ALIASES = Pattern.compile("\"paths\"\\s*+:\\s*+\\{([^}]*+)");
    private static final Pattern ALIAS_TARGET =
            Pattern.compile("\"([\\w.@][^\"*]*+)[^\"]*+\"\\s*+[,\\]]");
    private static final Pattern BASE_URL = Pattern.compile("\"baseUrl\"\\s*+:\\s*+\"([^\"]*+)");

    private static final List<String> ENDINGS =
            List.of("", ".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs", ".json");

    boolean keepsOwnResults;
    private final Path cache;
    private final Map<List<Object>, SortedMap<String, Path>> listings = new HashMap<>();
    private final Map<Path, String> digests = new HashMap<>();
    private final Map<Path, JsonNode> manifests = new HashMap<>();
    private final Map<Path, List<String>> references = new HashMap<>();
    private final Map<List<Object>, Object> answers = new HashMap<>();
    private final Map<Path, Path> repositories = new HashMap<>();
    private final Map<Path, Set<String>> tracked = new HashMap<>();

    /** Finds something out from files. */
    interface Lookup<T> {
        T run() throws IOException;
    }

    /** {@code cache} is never a source, even if it lies within a project. */
    SourceIndex(final Path cache) {
        this.cache = cache;
    }

    /** Runs a lookup once for its key, which starts with a name that only this lookup has. */
    @SuppressWarnings("unchecked")
    <T> T remembered(final Lookup<T> lookup, final Object... key) throws IOException {
        final List<Object> whole = Arrays.asList(key);
        if (!answers.containsKey(whole)) {
            answers.put(whole, lookup.run());
        }
        return (T) answers.get(whole);
    }

    /**
     * Returns whether a result that no source is newer than is deployed in place of a build. Its
     * time may be that of a copy or a checkout, so only the build step's results are trusted.
     */
    boolean keeps(final Path result) {
        return keepsOwnResults || isMadeByStep(result);
    }

    /** Returns whether Git tracks the file, which it can do although a rule ignores it. */
    boolean isCommitted(final Path file) {
        final Path top = repositories.computeIfAbsent(file.getParent(), SourceIndex::repositoryOf);
        return tracked.computeIfAbsent(top, any -> new HashSet<>(git(top, "ls-files", "-z")))
                .contains(top.relativize(file).toString());
    }

    /** Returns the top of a directory's repository, or else the root. */
    static Path repositoryOf(final Path directory) {
        final List<Path> above = upwards(directory);
        return above.get(above.size() - 1);
    }

    /** Returns the fields that Git prints, or none if there is no Git or no repository. */
    static List<String> git(final Path directory, final String... arguments) {
        // A repository's settings can name a monitor, which a dry run must not start.
        final List<String> command = new ArrayList<>(List.of("git", "-c", "core.fsmonitor=false"));
        command.addAll(List.of(arguments));
        final ProcessBuilder git =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        try (InputStream out = git.start().getInputStream()) {
            final String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
            return text.isEmpty() ? List.of() : List.of(text.split("\0"));
        } catch (final IOException noGit) {
            return List.of();
        }
    }

    /** Only the copy on which a project's build step has run is code within the cache. */
    boolean isMadeByStep(final Path result) {
        return cache != null && result.startsWith(cache);
    }

    /** Returns a directory's files, without installed packages and the output of other builds. */
    SortedMap<String, Path> filesIn(final Path directory) throws IOException {
        return filesIn(directory, false);
    }

    private SortedMap<String, Path> filesIn(final Path directory, final boolean withPackages)
            throws IOException {
        final List<Object> key = List.of(directory, withPackages);
        if (!listings.containsKey(key)) {
            final Predicate<Path> isWanted =
                    one -> withPackages && one.endsWith(NodeProject.MODULES);
            final Predicate<Path> isOutput = isWanted.negate().and(SourceTimes::isGenerated);
            listings.put(key, FileListing.of(directory, isOutput.or(one -> one.equals(cache))));
        }
        return listings.get(key);
    }

    /** Returns the files that a template selects in a directory, without installed packages. */
    Map<String, Path> selected(final BuildRequest request, final Path directory)
            throws IOException {
        return request.selection() == null
                ? filesIn(directory)
                : remembered(
                        () -> request.selection().filesIn(directory),
                        "selected",
                        request.patterns(),
                        directory);
    }

    /** Returns the files that a template's patterns name in a directory. */
    Map<String, Path> named(final BuildRequest request, final Path directory) throws IOException {
        return request.selection() == null
                ? Map.of()
                : remembered(
                        () -> request.selection().namedIn(directory),
                        "named",
                        request.patterns(),
                        directory);
    }

    /** Returns the files below a recipe's roots, and those that they refer to. */
    SortedSet<Path> inputsOf(final BuildRecipe recipe) throws IOException {
        final SortedSet<Path> inputs = new TreeSet<>();
        final List<Path> roots = recipe.roots();
        final Deque<Path> open = new ArrayDeque<>(roots);
        if (recipe.skipsExcluded()) {
            open.removeIf(recipe.directory()::equals);
        }
        if (recipe.request.selection() != null) {
            // Patterns also select files in directories that are otherwise skipped.
            (recipe.packsSources()
                            ? selected(recipe.request, recipe.directory())
                            : named(recipe.request, recipe.directory()))
                    .values().stream()
                            .map(file -> file.toAbsolutePath().normalize())
                            .forEach(open::add);
        }
        final SortedSet<Path> seen = new TreeSet<>();
        while (!open.isEmpty()) {
            final Path path = open.pop();
            if (!seen.add(path)) {
                continue;
            }
            if (Files.isDirectory(path)) {
                open.addAll(filesIn(path, recipe.readsPackages()).values());
            } else if (Files.isRegularFile(path) && inputs.add(path)) {
                if (recipe.hasReferences(path.getFileName().toString())) {
                    open.addAll(referredToBy(path, roots));
                }
            }
        }
        return inputs;
    }

    /** A directory above the project is no input, or {@code ../..} would name a home directory. */
    private List<Path> referredToBy(final Path file, final List<Path> roots) throws IOException {
        if (!references.containsKey(file)) {
            final String text = text(file);
            references.put(
                    file,
                    Stream.concat(
                                    Stream.of(REFERENCE, LOCAL_PACKAGE)
                                            .flatMap(paths -> paths.matcher(text).results())
                                            .map(MatchResult::group),
                                    aliasesIn(file, text))
                            .distinct()
                            .toList());
        }
        return references.get(file).stream()
                .flatMap(written -> resolve(file, written))
                .filter(path -> roots.stream().noneMatch(root -> isOnOnePath(root, path)))
                .filter(path -> !file.startsWith(path) && Files.isReadable(path))
                .filter(path -> !path.toString().contains('/' + NodeProject.MODULES))
                .toList();
    }

    /** The targets of TypeScript's {@code paths} start from {@code baseUrl}, and need no dot. */
    private static Stream<String> aliasesIn(final Path file, final String text) {
        final Matcher paths = ALIASES.matcher(text);
        if (!file.getFileName().toString().startsWith("tsconfig") || !paths.find()) {
            return Stream.empty();
        }
        final Matcher base = BASE_URL.matcher(text);
        final String prefix = base.find() ? "./" + base.group(1) + '/' : "./";
        return ALIAS_TARGET.matcher(paths.group(1)).results().map(one -> prefix + one.group(1));
    }

    private static boolean isOnOnePath(final Path one, final Path other) {
        return one.startsWith(other) || other.startsWith(one);
    }

    private static Stream<Path> resolve(final Path file, final String written) {
        try {
            final Path path = file.resolveSibling(written).normalize();
            // TypeScript imports a file by the name that it has after compilation.
            final String stem = path.toString().replaceFirst("\\.[cm]?js$", "");
            return Stream.concat(Stream.of(path), ENDINGS.stream().map(end -> Path.of(stem + end)));
        } catch (final InvalidPathException noPath) {
            return Stream.empty();
        }
    }

    /** Returns a digest of the files' contents, executable bits and places relative to a base. */
    String digestOf(final Path base, final Iterable<Path> files) throws IOException {
        final SortedMap<String, String> all = new TreeMap<>();
        for (final Path file : files) {
            if (!digests.containsKey(file)) {
                digests.put(file, Sha256.of(file) + Files.isExecutable(file));
            }
            all.put(base.relativize(file).toString(), digests.get(file));
        }
        return Sha256.of(Json.bytes(all));
    }

    /** Returns a file's text, which is empty if the file is missing, huge or binary. */
    static String text(final Path file) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_TEXT_BYTES) {
            return "";
        }
        final byte[] bytes = Files.readAllBytes(file);
        try {
            return TextFile.text(bytes);
        } catch (final CharacterCodingException otherEncoding) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** Returns a directory's {@code package.json}, which is empty if it is missing or malformed. */
    JsonNode manifestOf(final Path directory) throws IOException {
        if (!manifests.containsKey(directory)) {
            manifests.put(directory, readManifest(directory));
        }
        return manifests.get(directory);
    }

    static JsonNode readManifest(final Path directory) throws IOException {
        return Json.objectOf(
                text(directory.resolve(NodeProject.MANIFEST)).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a directory and those above it, the nearest first, up to the top of a repository. */
    static List<Path> upwards(final Path directory) {
        final List<Path> all =
                Stream.iterate(directory, up -> up != null, Path::getParent).toList();
        final int inRepository =
                (int) all.stream().takeWhile(up -> !Files.exists(up.resolve(".git"))).count();
        return all.subList(0, Math.min(inRepository + 1, all.size()));
    }

    static boolean matches(final String glob, final Path relative) {
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + glob).matches(relative);
        } catch (final IllegalArgumentException malformed) {
            return false;
        }
    }
}
