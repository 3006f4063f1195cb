package io.berth.build;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory of a Python project, and the places from which uv takes its packages. */
final class PythonProject {
    static final String LOCK = "uv.lock";
    private static final String UV_SETTINGS = "uv.toml";
    private static final List<String> INDEX_KEYS =
            List.of("index", "index-url", "extra-index-url", "find-links");
    private static final Pattern INDEX_VARIABLE =
            Pattern.compile("(PIP|UV)_((EXTRA_)?INDEX_URL|FIND_LINKS|(DEFAULT_)?INDEX)");
    private static final Pattern SOURCE_WORDS =
            Pattern.compile("index|find-links|sources|workspace");

    final Path directory;

    /** The root of uv's workspace, or else the project's own directory. */
    final Path top;

    /** The {@code pyproject.toml} of the root and of each member, by their directories. */
    final Map<Path, JsonNode> members = new LinkedHashMap<>();

    /** The files in which uv looks for its settings, up to the one that has them. */
    private final List<Path> searched = new ArrayList<>();

    /** The file from which uv reads its settings, or null if that names no index. */
    final Path indexSettings;

    PythonProject(final Path directory, final SourceIndex index) throws IOException {
        this.directory = directory;
        top = rootOf(directory);
        indexSettings = findIndexSettings();
        final JsonNode root = manifestOf(top);
        members.put(top, root);
        members.put(directory, manifestOf(directory));
        if (isWorkspace(root)) {
            for (final Path file : index.filesIn(top).values()) {
                if (file.endsWith(Requirements.PROJECT_FILE)
                        && isMember(root, top.relativize(file.getParent()))) {
                    members.put(file.getParent(), Requirements.tomlOf(file));
                }
            }
        }
    }

    private static Path rootOf(final Path directory) throws IOException {
        final Path up = projectAbove(directory);
        return up != null && isMember(manifestOf(up), up.relativize(directory)) ? up : directory;
    }

    /** As for uv, only the nearest project above a directory can be its workspace. */
    private static Path projectAbove(final Path directory) throws IOException {
        Path up = isWorkspace(manifestOf(directory)) ? null : directory.getParent();
        while (up != null && !Files.isReadable(up.resolve(Requirements.PROJECT_FILE))) {
            up = up.getParent();
        }
        return up;
    }

    /** As for uv, only the nearest settings count, and a {@code uv.toml} comes first. */
    private Path findIndexSettings() throws IOException {
        for (final Path up : SourceIndex.upwards(top)) {
            final boolean hasOwn = Files.isReadable(up.resolve(UV_SETTINGS));
            final Path file = up.resolve(hasOwn ? UV_SETTINGS : Requirements.PROJECT_FILE);
            if (Files.isReadable(file)) {
                searched.add(file);
                final JsonNode settings = Requirements.tomlOf(file).at(hasOwn ? "" : "/tool/uv");
                if (hasOwn || !settings.isMissingNode()) {
                    return namesAnIndex(settings) ? file : null;
                }
            }
        }
        return null;
    }

    private static boolean isWorkspace(final JsonNode manifest) {
        return manifest.at("/tool/uv").has("workspace");
    }

    private static boolean isMember(final JsonNode root, final Path relative) {
        return matches(root.at("/tool/uv/workspace/members"), relative)
                && !matches(root.at("/tool/uv/workspace/exclude"), relative);
    }

    private static boolean matches(final JsonNode globs, final Path relative) {
        return globs.valueStream()
                .map(glob -> glob.asText().replaceAll("^\\./|/$", ""))
                .flatMap(glob -> Stream.of(glob, glob.replace("**/", "")))
                .anyMatch(glob -> SourceIndex.matches(glob, relative));
    }

    private static JsonNode manifestOf(final Path directory) throws IOException {
        return Requirements.tomlOf(directory.resolve(Requirements.PROJECT_FILE));
    }

    /** Refuses settings that seem to name a source but would be ignored as unreadable. */
    void checkSettings() throws IOException {
        final List<Path> files = new ArrayList<>(searched);
        files.add(directory.resolve(Requirements.PROJECT_FILE));
        final Path above = projectAbove(directory);
        if (above != null
                && SourceIndex.upwards(directory).contains(above)
                && SourceIndex.text(above.resolve(Requirements.PROJECT_FILE))
                        .contains("workspace")) {
            files.add(above.resolve(Requirements.PROJECT_FILE));
        }
        for (final Path file : files) {
            final String text = Files.isReadable(file) ? SourceIndex.text(file) : "";
            if ((file.endsWith(UV_SETTINGS) || text.contains("tool.uv"))
                    && SOURCE_WORDS.matcher(text).find()) {
                checkSyntax(file, text);
            }
        }
    }

    private static void checkSyntax(final Path file, final String text) throws IOException {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains("\0")) {
            throw new BuildFailure(file + " is in UTF-16, which uv cannot read: save it as UTF-8");
        }
        try {
            Requirements.TOML.readTree(text);
        } catch (final JacksonException malformed) {
            // An exceeded limit, such as that on nesting, has no location.
            final JsonLocation place = malformed.getLocation();
            throw new BuildFailure(
                    "%s is not valid TOML 1.0%s, so its package sources are unknown: correct it"
                            .formatted(
                                    file, place == null ? "" : " near line " + place.getLineNr()));
        }
    }

    boolean isLocked() {
        return Files.exists(top.resolve(LOCK));
    }

    /** Returns whether only uv can tell where the packages come from. */
    boolean needsUv() {
        return isLocked()
                || Stream.of(top, directory)
                        .map(one -> members.get(one).at("/tool/uv"))
                        .anyMatch(uv -> !uv.path("sources").isEmpty() || namesAnIndex(uv))
                || indexSettings != null;
    }

    /** Returns whether {@code tool.uv.sources} takes one of these packages from a named index. */
    boolean pinsAnIndexFor(final Requirements needed) {
        return Stream.of(top, directory)
                .flatMap(one -> members.get(one).at("/tool/uv/sources").propertyStream())
                .filter(one -> needed.names(one.getKey()))
                .anyMatch(one -> one.getValue().findValue("index") != null);
    }

    private static boolean namesAnIndex(final JsonNode settings) {
        return INDEX_KEYS.stream()
                .anyMatch(key -> settings.has(key) || settings.path("pip").has(key));
    }

    /** Returns the files and directories that uv reads, besides the project's own. */
    List<Path> roots() {
        final List<Path> roots = new ArrayList<>(localPackages());
        Stream.of(Requirements.PROJECT_FILE, LOCK, UV_SETTINGS)
                .map(top::resolve)
                .forEach(roots::add);
        return roots;
    }

    /**
     * Returns the other members of the workspace, and the packages and indexes that a path names.
     */
    List<Path> localPackages() {
        final List<Path> found = new ArrayList<>(members.keySet());
        final String rootName =
                Requirements.normalized(members.get(top).at("/project/name").asText());
        boolean isRootNeeded = false;
        for (final Map.Entry<Path, JsonNode> member : members.entrySet()) {
            final JsonNode uv = member.getValue().at("/tool/uv");
            final JsonNode sources = uv.path("sources");
            Stream.of(
                            sources.findValues("path").stream(),
                            uv.path("index").findValues("url").stream(),
                            uv.path("find-links").valueStream())
                    .flatMap(places -> places)
                    .filter(place -> place.isTextual() && !place.asText().matches("(?s).*[:\0].*"))
                    .forEach(path -> found.add(member.getKey().resolve(path.asText()).normalize()));
            isRootNeeded |=
                    sources.propertyStream()
                            .map(one -> Requirements.normalized(one.getKey()))
                            .anyMatch(rootName::equals);
        }
        if (!isRootNeeded) {
            found.remove(top);
        }
        return found.stream().filter(one -> !one.equals(directory)).distinct().toList();
    }

    /**
     * Returns the indexes that have a login, in the form of {@code UV_INDEX}. Outside its project
     * commands, uv does not find those that a member of a workspace declares.
     */
    List<String> indexesWithLogins(final Map<String, String> environment) {
        final List<String> found = new ArrayList<>();
        for (final JsonNode manifest : members.values()) {
            for (final JsonNode one : manifest.at("/tool/uv/index")) {
                final String name = one.path("name").asText();
                final String url = one.path("url").asText();
                final String prefix =
                        "UV_INDEX_" + name.toUpperCase(Locale.ROOT).replaceAll("\\W", "_");
                if (environment.containsKey(prefix + "_USERNAME")
                        || environment.containsKey(prefix + "_PASSWORD")
                        || url.matches("https?://[^/]*@.*")) {
                    found.add(name.isEmpty() ? url : name + '=' + url);
                }
            }
        }
        return found;
    }

    /**
     * Returns the setting of Poetry or PDM that takes a needed package from elsewhere than the
     * installer would. An index in the environment is taken to stand in for theirs.
     */
    Optional<String> foreignSource(
            final Requirements needed, final Map<String, String> environment) {
        final JsonNode tools = members.get(directory).path("tool");
        final boolean hasIndex = hasIndexVariable(environment);
        for (final Map.Entry<String, JsonNode> one :
                tools.at("/poetry/dependencies").properties()) {
            final JsonNode origin = one.getValue();
            final boolean isDirect =
                    Stream.of("path", "git", "url").anyMatch(key -> origin.findValue(key) != null);
            final boolean isPrivate =
                    !origin.findValuesAsText("source").stream().allMatch("pypi"::equalsIgnoreCase);
            if (needed.names(one.getKey()) && (isDirect || isPrivate && !hasIndex)) {
                return Optional.of("tool.poetry.dependencies." + one.getKey());
            }
        }
        return Stream.of("poetry", "pdm")
                .filter(tool -> !hasIndex && hasGeneralSource(tools.path(tool)))
                .map(tool -> "tool." + tool + ".source")
                .findFirst();
    }

    static boolean hasIndexVariable(final Map<String, String> environment) {
        return environment.keySet().stream().anyMatch(INDEX_VARIABLE.asMatchPredicate());
    }

    private static boolean hasGeneralSource(final JsonNode tool) {
        return tool.path("source")
                .valueStream()
                .filter(source -> !source.path("priority").asText().equals("explicit"))
                .map(source -> source.path("url").asText())
                .anyMatch(url -> !url.isEmpty() && !url.startsWith("https://pypi.org/"));
    }
}
