package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares a {@code uv.lock} with the requirements that it was made from. uv's own check needs the
 * project's version of Python, and often the network, so its failure proves nothing.
 */
final class UvLock {
    private static final Pattern REQUIREMENT =
            Pattern.compile("(?s)([\\w.-]*)(?:\\[([^]]*)])?\\(?([^;()]*)\\)?(;.*)?");
    private static final List<String> PLACES = List.of("git", "rev", "tag", "branch", "url");

    private UvLock() {}

    /** Returns whether a member's requirements or their sources differ from the locked ones. */
    static boolean differs(final PythonProject project) throws IOException {
        final JsonNode lock = Requirements.tomlOf(project.top.resolve(PythonProject.LOCK));
        final JsonNode root = project.members.get(project.top).at("/tool/uv");
        final Map<String, JsonNode> shared = sourcesIn(root, Map.of());
        for (final JsonNode manifest : project.members.values()) {
            final JsonNode own = manifest.path("project");
            final String name = nameOf(own);
            final List<JsonNode> locked =
                    lock.path("package")
                            .valueStream()
                            .filter(one -> nameOf(one).equals(name))
                            .flatMap(one -> one.at("/metadata/requires-dist").valueStream())
                            .filter(one -> !one.path("marker").asText().contains("extra =="))
                            .toList();
            if (!own.path("dynamic").toString().contains("\"dependencies\"")
                    && differ(
                            own.path("dependencies"),
                            locked,
                            sourcesIn(manifest.at("/tool/uv"), shared))) {
                return true;
            }
        }
        return Stream.of("constraint", "override")
                .anyMatch(
                        kind ->
                                differ(
                                        root.path(kind + "-dependencies"),
                                        lock.at("/manifest/" + kind + "s").valueStream().toList(),
                                        shared));
    }

    private static String nameOf(final JsonNode entry) {
        return Requirements.normalized(entry.path("name").asText());
    }

    private static Map<String, JsonNode> sourcesIn(
            final JsonNode settings, final Map<String, JsonNode> inherited) {
        final Map<String, JsonNode> sources = new HashMap<>(inherited);
        settings.path("sources")
                .forEachEntry((name, source) -> sources.put(Requirements.normalized(name), source));
        return sources;
    }

    private static boolean differ(
            final JsonNode written,
            final List<JsonNode> locked,
            final Map<String, JsonNode> sources) {
        final Set<String> names = new HashSet<>();
        for (final JsonNode line : written) {
            final Matcher parts = REQUIREMENT.matcher(line.asText().replaceAll("\\s", ""));
            if (parts.matches()) {
                final String name = Requirements.normalized(parts.group(1));
                names.add(name);
                if (locked.stream()
                        .noneMatch(
                                one ->
                                        nameOf(one).equals(name)
                                                && agree(parts, sources.get(name), one))) {
                    return true;
                }
            }
        }
        return !locked.stream().map(UvLock::nameOf).allMatch(names::contains);
    }

    /** {@code source} may be null. The lock has no versions for a package from a path or a URL. */
    private static boolean agree(
            final Matcher written, final JsonNode source, final JsonNode locked) {
        final String extras =
                locked.path("extras")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.joining(","));
        final String entry = locked.toString().replace("%2F", "/");
        final boolean isDirect =
                written.group(3).startsWith("@")
                        || source != null && !locked.has("specifier") && !locked.has("index");
        return partsOf(Requirements.normalized(Objects.toString(written.group(2), "")))
                        .equals(partsOf(Requirements.normalized(extras)))
                && (isDirect
                        || versionsOf(written.group(3))
                                .equals(versionsOf(locked.path("specifier").asText())))
                && (source == null
                        ? written.group(4) != null || !locked.has("marker")
                        : source.has("index") == locked.has("index") || source.isArray())
                && (source == null
                        || PLACES.stream()
                                .allMatch(
                                        key ->
                                                entry.contains(
                                                        source.path(key)
                                                                .asText()
                                                                .replaceFirst(".*@", ""))));
    }

    /** A pre-release has several spellings, such as {@code 1.0rc1} and {@code 1.0-RC.1}. */
    private static Set<String> versionsOf(final String specifier) {
        return partsOf(specifier.replaceAll("(?i)[._-]?[a-z]+[._-]?", "_"));
    }

    private static Set<String> partsOf(final String list) {
        return new HashSet<>(List.of(list.split(",")));
    }
}
