package io.berth.system.lambda;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.system.Guide;
import io.berth.testing.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the guide with Dynalite and ElasticMQ on loopback. The latter runs from its jars instead of
 * a container, and the packages come from the repository's {@code node_modules}.
 */
@Tag("long")
@Tag("concurrent")
@Timeout(400)
class MigrationGuideTest {
    private static final Path MODULES = Guide.ROOT.resolve("node_modules");

    /** Copies the packages that the example's two clients need. */
    private static final String NPM =
            """
            [ "$1" != --version ] || exec echo 10.0.0
            mkdir node_modules
            for name in @aws-sdk @aws @aws-crypto @smithy bowser mnemonist obliterator tslib; do
              [ ! -e '%s/'$name ] || cp -RL '%1$s/'$name node_modules
            done"""
                    .formatted(MODULES);

    @TempDir private Path directory;

    @Test
    void shouldPrintWhatThePageShows() throws Exception {
        Program.requireAll("node", "curl");
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/aws")), "awscli is not installed");
        final Path dynalite = MODULES.resolve(".bin/dynalite");
        assumeTrue(Files.exists(dynalite), "npm ci has not been run");
        Files.createSymbolicLink(directory.resolve("examples"), Guide.ROOT.resolve("examples"));
        try (BrokerProcess broker = BrokerProcess.sqs(directory);
                Guide guide = new Guide("docs/lambda/guides/migrate-from-aws.md", directory)) {
            broker.start();
            broker.awaitListening();
            guide.program("docker", "true")
                    .program("npm", NPM)
                    .program("npx", "shift 2; exec '%s' \"$@\"".formatted(dynalite))
                    .program("aws", "exec /usr/bin/aws \"$@\"")
                    .variable("AWS_CONFIG_FILE", "/dev/null")
                    .variable("AWS_SHARED_CREDENTIALS_FILE", "/dev/null")
                    .variable("AWS_EC2_METADATA_DISABLED", "true")
                    .variable("XDG_CACHE_HOME", directory.resolve(".cache").toString())
                    .freePorts(8000, 9000)
                    .replace("127.0.0.1:9324", broker.address())
                    .run(4);
        }
    }
}
