package io.berth.system.lambda;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the recorded responses of AWS Lambda, which are not part of the repository. */
final class Recordings {
    private static final String PROPERTY = "berth.lambda.recorded";

    private Recordings() {}

    /**
     * Returns the directory of the recordings. If it is missing, this prints one line, which {@code
     * .ci/run} repeats at its end.
     */
    static Optional<Path> find(final Class<?> test) {
        final Path directory =
                Path.of(System.getProperty(PROPERTY, "../../../shared/lambda"))
                        .toAbsolutePath()
                        .normalize();
        if (Files.isDirectory(directory)) {
            return Optional.of(directory);
        }
        System.out.printf(
                "NOT COMPARED: %s found no recorded responses of Lambda in %s; set -D%s%n",
                test.getSimpleName(), directory, PROPERTY);
        return Optional.empty();
    }
}
