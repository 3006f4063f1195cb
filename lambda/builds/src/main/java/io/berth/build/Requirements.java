package io.berth.build;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The packages that a Python project lists.
 *
 * @param file a requirements file or a {@code pyproject.toml}.
 * @param lines each names a package, a path or a URL.
 * @param parts the file, and those that it includes.
 */
record Requirements(Path file, List<String> lines, Set<Path> parts) {
    static final String LIST = "requirements.txt";
    static final String PROJECT_FILE = "pyproject.toml";

    static final TomlMapper TOML = new TomlMapper();
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][\\w.-]*+(?![:+/])");
    private static final Pattern INCLUDE = Pattern.compile("(?:-r|--requirement)[\\s=]*(\\S+)");
    private static final Pattern INDEX_OPTION =
            Pattern.compile("(?m)^[ \\t]*+(-[if]|--(extra-)?index-url|--find-links)");
    private static final Pattern INSTALLED =
            Pattern.compile("(?:.*/)?([\\w.]+)-[^/]*\\.(?:dist|egg)-info/.*");

    static Optional<Requirements> in(final Path directory, final String fileName)
            throws IOException {
        final Path list = directory.resolve(fileName).normalize();
        final List<String> lines = new ArrayList<>();
        if (Files.isRegularFile(list)) {
            final Set<Path> parts = new HashSet<>();
            read(list, lines, parts);
            return Optional.of(new Requirements(list, lines, parts));
        }
        final Path project = directory.resolve(PROJECT_FILE);
        final JsonNode manifest = tomlOf(project);
        manifest.at("/project/dependencies").forEach(one -> lines.add(one.asText()));
        return Files.isRegularFile(project) && !manifest.isMissingNode()
                ? Optional.of(new Requirements(project, lines, Set.of(project)))
                : Optional.empty();
    }

    /** Returns a missing node for a malformed file, and an empty table for a missing one. */
    static JsonNode tomlOf(final Path file) throws IOException {
        try {
            return TOML.readTree(SourceIndex.text(file));
        } catch (final JacksonException malformed) {
            return MissingNode.getInstance();
        }
    }

    private static void read(final Path file, final List<String> lines, final Set<Path> seen)
            throws IOException {
        if (!seen.add(file)) {
            return;
        }
        for (final String written :
                SourceIndex.text(file).replaceAll("\\\\\\r?\\n", " ").lines().toList()) {
            final String line = written.replaceFirst("(^|\\s)#.*", "").strip();
            final Matcher include = INCLUDE.matcher(line);
            if (include.matches()) {
                try {
                    read(file.resolveSibling(include.group(1)).normalize(), lines, seen);
                } catch (final InvalidPathException noPath) {
                    lines.add(line);
                }
            } else if (!line.isEmpty() && (!line.startsWith("-") || line.startsWith("-e"))) {
                lines.add(line);
            }
        }
    }

    /** Returns whether an option in one of the files says where the packages come from. */
    boolean namesAnIndex() throws IOException {
        for (final Path part : parts) {
            if (INDEX_OPTION.matcher(SourceIndex.text(part)).find()) {
                return true;
            }
        }
        return false;
    }

    boolean isProject() {
        return file.endsWith(PROJECT_FILE);
    }

    /**
     * Returns the packages that are not among these files. If anything is installed, a package with
     * a condition or without a name counts as present, because the files cannot tell.
     */
    List<String> missingAmong(final Collection<String> files) {
        final Set<String> installed = new HashSet<>();
        final Set<String> copied = new HashSet<>();
        for (final String name : files) {
            final Matcher metadata = INSTALLED.matcher(name);
            if (metadata.matches()) {
                installed.add(normalized(metadata.group(1)));
            } else if (name.matches("(python/)?\\w+/__init__\\.py")) {
                copied.add(normalized(name.replaceAll("^python/|/.*", "")));
            }
        }
        final List<String> missing = new ArrayList<>();
        for (final String line : lines) {
            final Matcher name = NAME.matcher(line);
            final boolean isNamed = name.lookingAt();
            final String shown = isNamed ? normalized(name.group()) : line;
            if (isNamed && !line.contains(";")
                    ? !installed.contains(shown) && !copied.contains(shown)
                    : installed.isEmpty()) {
                missing.add(shown);
            }
        }
        return missing;
    }

    /** Returns whether a line asks for this package by its name, and not by a URL. */
    boolean names(final String distribution) {
        return lines.stream()
                .filter(line -> !line.contains("@"))
                .map(NAME::matcher)
                .filter(Matcher::lookingAt)
                .anyMatch(name -> normalized(name.group()).equals(normalized(distribution)));
    }

    static String normalized(final String distribution) {
        return distribution.toLowerCase(Locale.ROOT).replaceAll("[-_.]+", "_");
    }
}
