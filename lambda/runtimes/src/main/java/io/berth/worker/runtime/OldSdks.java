package io.berth.worker.runtime;

import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes SDKs that predate the endpoint variables use them, if the operator or a function asks. */
final class OldSdks {
    /** The bootstraps of Node and Python read it too. */
    static final String VARIABLE = "BERTH_OLD_SDK_ENDPOINTS";

    private static final String DIRECTORY = "old-sdks";

    /** The classes are named as text, because the worker lacks the SDKs that they extend. */
    private static final String PACKAGE = "io.berth.worker.jvm.sdks.";

    private static final Map<String, String> REGISTRATIONS =
            Map.of(
                    "software/amazon/awssdk/global/handlers/execution.interceptors",
                    "EndpointInterceptor",
                    "com/amazonaws/global/handlers/request.handler2s",
                    "EndpointHandler");

    /** Version 2.28.1 is the first to read the variables. */
    private static final Pattern OLD_JAR =
            Pattern.compile(".*(aws-java-sdk-core-.*|sdk-core-2\\.(1?\\d|2[0-8])\\..*)\\.jar");

    private enum Choice {
        CURRENT,
        ALL
    }

    private OldSdks() {}

    static boolean areRedirected(final ProcessProperties properties) {
        return properties.choice("berth.worker.endpoint.sdks", Choice.class, Choice.CURRENT)
                == Choice.ALL;
    }

    static void writeForJava(final Path bootstrap) throws IOException {
        final Path directory = bootstrap.resolve(DIRECTORY);
        for (final String name :
                List.of("EndpointVariables", "EndpointInterceptor", "EndpointHandler")) {
            final String file = (PACKAGE + name).replace('.', '/') + ".class";
            Bootstraps.copy('/' + file, directory.resolve(file));
        }
        for (final Map.Entry<String, String> registration : REGISTRATIONS.entrySet()) {
            final Path file = directory.resolve(registration.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, PACKAGE + registration.getValue() + '\n');
        }
    }

    /** Returns what a Java function's class path needs at its end, which is usually nothing. */
    static String classPathOf(final SandboxDraft site, final Interpreter interpreter) {
        return "true".equals(site.environment.get(VARIABLE))
                        && JavaRuntime.release(interpreter) >= JavaRuntime.OWN_RELEASE
                        && mayHaveOldSdk(site)
                ? ':' + site.runtimeRoot + '/' + DIRECTORY
                : "";
    }

    /** A shaded jar does not tell the version of its SDK. */
    private static boolean mayHaveOldSdk(final SandboxDraft site) {
        return Stream.of("software/amazon/awssdk/core", "com/amazonaws/handlers")
                        .anyMatch(classes -> Files.isDirectory(site.code.resolve(classes)))
                || Stream.concat(
                                Stream.of(site.code.resolve("lib")),
                                Stream.ofNullable(site.layers).map(one -> one.resolve("java/lib")))
                        .flatMap(directory -> HostPrograms.list(directory).stream())
                        .anyMatch(jar -> OLD_JAR.matcher(jar.toString()).matches());
    }
}
