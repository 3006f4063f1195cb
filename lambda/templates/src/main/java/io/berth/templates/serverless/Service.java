package io.berth.templates.serverless;

import io.berth.document.Node;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A Serverless file with its variables resolved, and the template that is made from it.
 *
 * @param directory the directory of the file, to which all of its paths are relative.
 */
record Service(Section root, String name, String stage, GeneratedStack stack, Findings findings) {
    /** Returns a path that is relative to the file of {@code root}. */
    static Path pathOf(final Node root, final Node written) {
        try {
            return root.position()
                    .file()
                    .resolveSibling(written.text().replace('\\', '/'))
                    .normalize();
        } catch (final InvalidPathException ex) {
            throw written.mustBe("a path");
        }
    }

    /** Returns the start of the logical IDs for a function, layer or authorizer. */
    static String idOf(final String key) {
        return capitalized(key.replace("-", "Dash").replace("_", "Underscore"));
    }

    /** Returns the part of a logical ID that stands for a path. */
    static String idOfPath(final String path) {
        return Arrays.stream(path.split("/"))
                .map(
                        part ->
                                capitalized(part.toLowerCase(Locale.ROOT))
                                        .replace("-", "Dash")
                                        .replace("}", "Var"))
                .map(Service::idOfText)
                .collect(Collectors.joining());
    }

    static String idOfText(final String text) {
        return capitalized(text.replaceAll("[^0-9A-Za-z]", ""));
    }

    private static String capitalized(final String text) {
        return text.isEmpty() ? text : Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    Section provider() {
        return root.section("provider");
    }

    Section functions() {
        return root.section("functions");
    }

    /** Returns the function that a value names by its key. */
    ServiceFunction function(final Node key) {
        if (!functions().node().has(key.text())) {
            throw key.mustBe("the key of a function in this file");
        }
        return new ServiceFunction(this, key.text());
    }
}
