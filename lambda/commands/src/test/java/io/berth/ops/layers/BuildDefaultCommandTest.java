package io.berth.ops.layers;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.code.FileTrees;
import io.berth.testing.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildDefaultCommandTest {
    @TempDir private Path directory;

    @Test
    void shouldCopyAndCompileTheSdkAndKeepItWhenALaterBuildFails() throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "python3 is not installed");
        final Path site = directory.resolve("site");
        for (final String name :
                List.of("boto3", "botocore", "s3transfer", "jmespath", "dateutil", "urllib3")) {
            Files.writeString(
                    Files.createDirectories(site.resolve(name)).resolve("__init__.py"), "");
        }
        Files.writeString(
                site.resolve("boto3/__init__.py"), "import requests\n__version__ = '1.26.27'");
        Files.writeString(site.resolve("requests.py"), "");
        final Path six = Files.writeString(site.resolve("six.py"), "");
        final Path python =
                Files.writeString(
                        directory.resolve("python"),
                        "#!/bin/sh\nPYTHONPATH='" + site + "' exec /usr/bin/python3 -S \"$@\"");
        assertTrue(python.toFile().setExecutable(true));
        final Path root = directory.resolve("my layers");
        final String[] build = {
            "python", "--into", root.toString(), "--copy-from", python.toString(), "--allow-old-sdk"
        };
        assertHas(
                berth(Arrays.copyOf(build, build.length - 1)),
                "boto3 1.26.27 ignores AWS_ENDPOINT_URL",
                "or give --allow-old-sdk\nexit 1");
        assertEquals(List.of(), FileTrees.list(root));

        final String built = berth(build);
        assertTrue(built.endsWith("python: " + root.resolve("python") + "\nexit 0"), built);

        assertTrue(Files.isDirectory(root.resolve("python/python/boto3/__pycache__")));
        assertTrue(Files.exists(root.resolve("python/python/requests.py")));

        Files.delete(six);
        final String failed = berth(build);
        assertTrue(failed.endsWith("has no module six\nexit 1"), failed);
        assertEquals(List.of(root.resolve("python")), FileTrees.list(root));
        assertTrue(Files.exists(root.resolve("python/python/six.py")));
    }

    @Test
    void shouldRefuseOnlyABoto3ThatIgnoresTheEndpointVariables() throws IOException {
        SdkLayer.checkEndpoints(directory);
        final Path module =
                Files.createDirectories(directory.resolve("python/boto3")).resolve("__init__.py");

        Files.writeString(module, "__version__ = '1.28.0'");
        SdkLayer.checkEndpoints(directory);
        Files.writeString(module, "__version__ = '1.9.253'");
        assertHas(
                assertThrows(IOException.class, () -> SdkLayer.checkEndpoints(directory))
                        .getMessage(),
                "boto3 1.9.253 ");
    }

    @Test
    void shouldRefuseARuntimeForWhichLambdaIncludesNoSdk() {
        final String said = berth("java21", "--into", directory.toString());
        assertHas(said, "RUNTIME must be python, node or ruby, not 'java21'");
    }

    private static String berth(final String... arguments) {
        final Output output = BERTH.run("layers build-default", List.of(arguments));
        return output.text() + "exit " + output.code();
    }
}
