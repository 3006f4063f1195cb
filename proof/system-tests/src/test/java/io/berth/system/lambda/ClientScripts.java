package io.berth.system.lambda;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.front.access.AccessKey;
import io.berth.proof.front.AwsProgram;
import io.berth.testing.Program;
import io.berth.testing.Zip;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;

/** Runs the test scripts that use AWS's clients, and packs the functions that they deploy. */
final class ClientScripts {
    private static final Path FILES = Path.of("src/test/resources/lambda").toAbsolutePath();

    static final String PYTHON = "/usr/bin/python3";

    private ClientScripts() {}

    /** Writes {@code code.zip} and returns its content. */
    static SdkBytes zipFunctions(final Path home) {
        final Zip zip = new Zip();
        List.of("function.py", "stream.mjs").forEach(file -> zip.add(file, FILES.resolve(file)));
        zip.writeTo(home.resolve("code.zip"));
        return SdkBytes.fromByteArray(zip.bytes());
    }

    /**
     * Describes a function of this code with a timeout of a minute. Its handler is FILE.handler.
     */
    static CreateFunctionRequest.Builder function(
            final String name, final String runtime, final String file, final SdkBytes zip) {
        return CreateFunctionRequest.builder()
                .functionName(name)
                .runtime(runtime)
                .handler(file + ".handler")
                .timeout(60)
                .role("arn:aws:iam::000000000000:role/any")
                .code(code -> code.zipFile(zip));
    }

    /** Returns the output of a script, which must succeed. */
    static String run(
            final Path home,
            final String url,
            final AccessKey key,
            final String program,
            final String script,
            final String... arguments) {
        final Map<String, String> loopback = AwsProgram.of(List.of(), home, url, key).environment();
        return Program.of("", program, FILES.resolve(script), arguments)
                .in(home)
                .environment(Map::clear)
                .environment(variables -> variables.putAll(loopback))
                // More attempts would only wait longer for the same refusal.
                .variable("AWS_MAX_ATTEMPTS", 2)
                .variable("PYTHONDONTWRITEBYTECODE", 1)
                .ok();
    }

    /** Describes a program that sees none of the user's variables and files. */
    static Program isolated(final Path home, final Object... command) {
        return Program.of("", command)
                .environment(variables -> variables.keySet().retainAll(List.of("PATH")))
                .variable("HOME", home);
    }

    /** Lists the files that contain a text. Grep skips holes in files, and files that vanish. */
    static List<String> filesWith(final String text, final Path directory) {
        return Program.of("grep -rlsF -e", text, directory).run().out().lines().toList();
    }

    static void assumeBoto3() {
        assumeTrue(
                Files.exists(Path.of("/usr/lib/python3/dist-packages/boto3")),
                "python3-boto3 is missing");
    }
}
