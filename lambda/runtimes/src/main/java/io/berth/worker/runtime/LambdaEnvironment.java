package io.berth.worker.runtime;

import io.berth.manifest.LogSettings;
import io.berth.worker.sandbox.SandboxSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Sets the variables that Lambda gives to functions of every runtime. */
final class LambdaEnvironment {
    /** The launcher's PATH. */
    static final List<String> SYSTEM_PROGRAMS =
            List.of("/usr/local/bin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/sbin", "/sbin");

    /** The value of TZ unless a function sets its own. */
    static final String ZONE = ":UTC";

    private static final String KEY_ID = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String PLAIN_LOCALE = "C.UTF-8";

    /** Variables that a function can override. AWS SDKs don't start without a key. */
    private static final Map<String, String> DEFAULTS =
            Map.ofEntries(
                    Map.entry(KEY_ID, "berth"),
                    Map.entry(SECRET, "berth"),
                    Map.entry("AWS_XRAY_CONTEXT_MISSING", "LOG_ERROR"),
                    // The SDKs' default, where an extension may listen. Berth runs no daemon.
                    Map.entry("AWS_XRAY_DAEMON_ADDRESS", "127.0.0.1:2000"),
                    Map.entry("_AWS_XRAY_DAEMON_ADDRESS", "127.0.0.1"),
                    Map.entry("_AWS_XRAY_DAEMON_PORT", "2000"),
                    Map.entry("TZ", ZONE));

    private static final String MULTIARCH =
            RuntimeSettings.ARCHITECTURE.replace("arm64", "aarch64") + "-linux-gnu";

    /** Lambda's /lib64 and /usr/lib64, and where other distributions keep the same libraries. */
    private static final List<String> SYSTEM_LIBRARIES =
            Stream.of(
                            "/usr/lib/" + MULTIARCH,
                            "/lib/" + MULTIARCH,
                            "/lib64",
                            "/usr/lib64",
                            "/usr/lib")
                    .filter(directory -> Files.isDirectory(Path.of(directory)))
                    .toList();

    private static final String LOCALE = locale();

    private LambdaEnvironment() {}

    /** With a locale that the host lacks, programs would fall back to ASCII. */
    private static String locale() {
        try {
            return HostPrograms.run("sh", "-c", "locale -a | grep -ix 'en_US.utf-*8'")
                            .startsWith("en_US")
                    ? "en_US.UTF-8"
                    : PLAIN_LOCALE;
        } catch (final IOException unknown) {
            return PLAIN_LOCALE;
        }
    }

    /**
     * @param programs the directories of the interpreter's executables.
     * @param libraries the directories of the interpreter's shared libraries.
     */
    static void fill(
            final SandboxDraft site, final List<String> programs, final List<String> libraries) {
        final Map<String, String> all = site.environment;
        addDefaults(site);
        all.putIfAbsent("LANG", LOCALE);
        all.put("_HANDLER", site.manifest.handler());
        all.put("LAMBDA_TASK_ROOT", site.taskRoot);
        all.put("LAMBDA_RUNTIME_DIR", site.runtimeRoot);
        identify(site);
        site.searchPath(
                "PATH",
                List.of(
                        programs,
                        SYSTEM_PROGRAMS,
                        site.inLayers(List.of("bin")),
                        site.inDefaultLayer(List.of("bin"))));
        site.searchPath(
                "LD_LIBRARY_PATH",
                List.of(
                        libraries(site, libraries),
                        site.inLayers(List.of("lib")),
                        site.inDefaultLayer(List.of("lib"))));
    }

    /** Leaves the locale, the search paths and the places of the code to the image. */
    static void fillForImage(final SandboxDraft site, final String handler) {
        addDefaults(site);
        site.environment.putIfAbsent("_HANDLER", handler);
        site.environment.putIfAbsent("LAMBDA_TASK_ROOT", site.taskRoot);
        site.environment.putIfAbsent("LAMBDA_RUNTIME_DIR", site.runtimeRoot);
        site.environment.putIfAbsent("AWS_EXECUTION_ENV", "AWS_Lambda_Image");
        identify(site);
    }

    private static void addDefaults(final SandboxDraft site) {
        addDummyToken(site);
        DEFAULTS.forEach(site.environment::putIfAbsent);
        site.environment.putIfAbsent("AWS_REGION", site.manifest.region());
        site.environment.putIfAbsent("AWS_DEFAULT_REGION", site.manifest.region());
    }

    /** A dummy token would invalidate a function's own key. */
    private static void addDummyToken(final SandboxDraft site) {
        final Map<String, String> all = site.environment;
        if (all.containsKey(KEY_ID) || all.containsKey(SECRET)) {
            return;
        }
        all.putIfAbsent("AWS_SESSION_TOKEN", "dummy-session-token");
        // The first SDK for Java knew these names.
        if (site.manifest.options().runtimeName().matches("java(8.*|11)")) {
            all.putIfAbsent("AWS_ACCESS_KEY", DEFAULTS.get(KEY_ID));
            all.putIfAbsent("AWS_SECRET_KEY", DEFAULTS.get(SECRET));
        }
    }

    private static void identify(final SandboxDraft site) {
        final Map<String, String> all = site.environment;
        final SandboxSpec spec = site.spec;
        final LogSettings logging = site.manifest.options().logging();
        all.put("AWS_LAMBDA_FUNCTION_NAME", spec.bareName());
        all.put("AWS_LAMBDA_FUNCTION_VERSION", spec.qualifier());
        all.put("AWS_LAMBDA_FUNCTION_MEMORY_SIZE", Integer.toString(spec.memoryMb()));
        all.put(
                "AWS_LAMBDA_INITIALIZATION_TYPE",
                spec.isProvisioned() ? "provisioned-concurrency" : "on-demand");
        final String usualGroup = "/aws/lambda/" + spec.bareName();
        final String group = logging.group().isEmpty() ? usualGroup : logging.group();
        all.put("AWS_LAMBDA_LOG_GROUP_NAME", group);
        // Functions may share a group of their own choice, so its streams name the function.
        all.put(
                "AWS_LAMBDA_LOG_STREAM_NAME",
                LocalDate.now(ZoneOffset.UTC).toString().replace('-', '/')
                        + "/"
                        + (group.equals(usualGroup) ? "" : spec.bareName())
                        + "["
                        + spec.qualifier()
                        + "]"
                        + HexFormat.of().toHexDigits(spec.functionId())
                        + HexFormat.of().toHexDigits(spec.id()));
        if (logging.isJson()) {
            all.put("AWS_LAMBDA_LOG_FORMAT", "JSON");
            all.put("AWS_LAMBDA_LOG_LEVEL", logging.applicationLevel());
        }
        // Unset for one slot: AWS's runtime clients change behaviour if the variable exists at all.
        all.compute(
                "AWS_LAMBDA_MAX_CONCURRENCY",
                (key, given) -> spec.slots() > 1 ? Integer.toString(spec.slots()) : null);
    }

    /** The system's come before the code's, or a bundled C library would break the shell. */
    private static List<String> libraries(
            final SandboxDraft site, final List<String> ofInterpreter) {
        return Stream.of(
                        ofInterpreter,
                        SYSTEM_LIBRARIES,
                        List.of(site.taskRoot, site.taskRoot + "/lib"))
                .flatMap(List::stream)
                .toList();
    }
}
