package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.code.FileTrees;
import io.berth.code.FunctionRuntime;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** Writes the files that Berth runs inside a sandbox, into one directory per runtime. */
final class Bootstraps {
    static final String NODE = "bootstrap.cjs";
    static final String JAVA_MAIN = "com.amazonaws.services.lambda.runtime.api.client.AWSLambda";
    static final String JAVA_LIBRARY = "libaws-lambda-jni.so";

    private static final String PYTHON = "berth_bootstrap.py";

    /** One class from each jar of AWS's runtime client, used to locate the jars. */
    private static final List<String> JAVA_CLIENT =
            List.of(
                    JAVA_MAIN,
                    "com.amazonaws.services.lambda.runtime.Context",
                    "com.amazonaws.services.lambda.runtime.serialization.PojoSerializer",
                    "software.amazon.awssdk.utilslite.SdkInternalThreadLocal");

    private Bootstraps() {}

    static void write(
            final FunctionRuntime runtime, final Interpreter interpreter, final Path directory)
            throws IOException {
        FileTrees.delete(directory); // it may be from another version of Berth
        switch (runtime) {
            case PYTHON -> {
                copy(PYTHON, directory.resolve(PYTHON));
                // Precompile: a sandbox can't cache bytecode, which costs milliseconds per start.
                Interpreter.run(
                        interpreter.program().toString(),
                        "-I",
                        "-c",
                        "import sys; sys.path.insert(0, sys.argv[1]); import berth_bootstrap",
                        directory.toString());
            }
            case NODE -> copy(NODE, directory.resolve(NODE));
            case JAVA -> writeJavaClient(directory);
            case HANDLER ->
                    writeClasses(
                            directory,
                            HandlerBootstrap.class,
                            FunctionHandler.class,
                            InvocationContext.class);
            default ->
                    throw new IllegalArgumentException(
                            "a function of runtime " + runtime.text() + " has its own bootstrap");
        }
        try (Stream<Path> files = Files.walk(directory)) { // functions may run as another user
            for (final Path file : files.toList()) {
                Files.setPosixFilePermissions(
                        file,
                        PosixFilePermissions.fromString(
                                Files.isDirectory(file) ? "rwxr-xr-x" : "rw-r--r--"));
            }
        }
    }

    /** Also extracts the native library, which the client would unpack to /tmp on every start. */
    private static void writeJavaClient(final Path directory) throws IOException {
        final Path maps = Path.of("/proc/self/maps");
        if (!Files.exists(maps)) {
            throw new IOException("Lambda's client for Java runs on Linux only");
        }
        final String system =
                Files.readString(maps, ISO_8859_1).contains("/ld-musl") ? "linux_musl" : "linux";
        final String processor =
                System.getProperty("os.arch")
                        .replace("amd64", "x86_64")
                        .replace("aarch64", "aarch_64");
        copy(
                "/jni/libaws-lambda-jni." + system + "-" + processor + ".so",
                directory.resolve(JAVA_LIBRARY));
        for (final String name : JAVA_CLIENT) {
            try {
                final Class<?> member =
                        Class.forName(name, false, Bootstraps.class.getClassLoader());
                final Path jar =
                        Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
                Files.copy(
                        jar,
                        directory.resolve(jar.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            } catch (final ClassNotFoundException | URISyntaxException problem) {
                throw new IOException("the worker's class path lacks " + name, problem);
            }
        }
    }

    private static void writeClasses(final Path directory, final Class<?>... types)
            throws IOException {
        for (final Class<?> type : types) {
            for (final Class<?> member : type.getNestMembers()) {
                final String file = member.getName().replace('.', '/') + ".class";
                copy("/" + file, directory.resolve(file));
            }
        }
    }

    private static void copy(final String resource, final Path file) throws IOException {
        try (InputStream content = Bootstraps.class.getResourceAsStream(resource)) {
            if (content == null) {
                throw new IOException("the worker's class path lacks " + resource);
            }
            Files.createDirectories(file.getParent());
            Files.copy(content, file);
        }
    }
}
