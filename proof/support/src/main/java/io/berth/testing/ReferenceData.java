package io.berth.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Finds others' recordings and templates, in the directory {@code shared} beside the repository.
 */
public final class ReferenceData {
    private ReferenceData() {}

    /**
     * Returns a folder, or the one that the property names. If there is none, the test makes no
     * comparison, and CI says so.
     */
    public static Optional<Path> find(final String folder, final String property) {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("mvnw"))) {
            root = root.getParent();
        }
        final Path found =
                Path.of(System.getProperty(property, root.resolveSibling("shared") + "/" + folder))
                        .toAbsolutePath();
        if (!Files.isDirectory(found)) {
            System.out.printf("NOT COMPARED: %s does not exist; set -D%s%n", found, property);
        }
        return Optional.of(found).filter(Files::isDirectory);
    }

    public static Optional<Path> ofLambda() {
        return find("lambda", "berth.lambda.recorded");
    }
}
