package io.berth.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Others' recordings and templates, in the directory {@code shared} beside the repository or where
 * a property says.
 */
public enum ReferenceData {
    LAMBDA("lambda", "berth.lambda.recorded"),
    TEMPLATES("templates", "berth.templates.published");

    private final String folder;
    private final String property;

    ReferenceData(final String folder, final String property) {
        this.folder = folder;
        this.property = property;
    }

    /** Returns the folder, or skips the test if there is none. */
    public Path require() {
        assumeTrue(exists(), () -> "no reference data in %s: set -D%s".formatted(path(), property));
        return path();
    }

    /** A test that checks a part without the data must still end with {@link #require}. */
    public boolean exists() {
        return Files.isDirectory(path());
    }

    private Path path() {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("mvnw"))) {
            root = root.getParent();
        }
        return Path.of(System.getProperty(property, root.resolveSibling("shared") + "/" + folder))
                .toAbsolutePath();
    }
}
