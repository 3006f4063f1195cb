package io.berth.templates.cloudformation;

import io.berth.document.Documents;
import io.berth.document.Node;
import io.berth.templates.MissingValue;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The files that a template names. */
final class TemplateFiles {
    static final int MAX_FILES = 100;

    private final Parameters parameters;
    private final Map<Path, Node> loaded = new LinkedHashMap<>();

    TemplateFiles(final Node template, final Parameters parameters) {
        this.parameters = parameters;
        loaded.put(template.position().file(), template);
    }

    static boolean isRemote(final String location) {
        return location.matches("(?s)(?:s3|https?)://.*");
    }

    /** Returns a path that is relative to the file in which it is written. */
    static Path pathOf(final Node written) {
        return resolve(written.position().file(), written);
    }

    /** Returns a path that the user has given, which is relative to the working directory. */
    static Path givenPath(final Node given) {
        return resolve(Path.of("here"), given);
    }

    private static Path resolve(final Path sibling, final Node written) {
        try {
            // `sam build` on Windows writes backslashes.
            return sibling.toAbsolutePath()
                    .resolveSibling(written.text().replace('\\', '/'))
                    .normalize();
        } catch (final InvalidPathException ex) {
            throw written.mustBe("a path");
        }
    }

    /** Loads a file. If it is not on this machine, asks for a copy and returns an absent node. */
    Node include(final Node location, final Set<MissingValue> needs) {
        if (!isRemote(location.text()) && Files.isRegularFile(pathOf(location))) {
            return load(location, pathOf(location));
        }
        final Node copy =
                parameters.ask(
                        location,
                        location.text(),
                        "the path of this file, which is not where the template expects it",
                        needs);
        return parameters.given(location.text()) == null
                ? Node.absent(location.position())
                : load(location, givenPath(copy));
    }

    Node load(final Node at, final Path file) {
        if (loaded.size() == MAX_FILES && !loaded.containsKey(file)) {
            throw at.error("a template consists of at most " + MAX_FILES + " files");
        }
        return loaded.computeIfAbsent(file, Documents::load);
    }

    List<Path> all() {
        return List.copyOf(loaded.keySet());
    }
}
