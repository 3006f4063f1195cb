package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads and changes the sandbox options of a function, for Lambda's API and the command line alike.
 */
public final class DeclaredOptions {
    /** The values of {@code Architectures}. */
    public static final List<String> ARCHITECTURE_NAMES = List.of("x86_64", "arm64");

    /** The values of {@code ApplicationLogLevel}. */
    public static final List<String> APPLICATION_LEVELS =
            List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");

    /** The values of {@code SystemLogLevel}. */
    public static final List<String> SYSTEM_LEVELS = List.of("DEBUG", "INFO", "WARN");

    public static final String RUNTIME = "Runtime";
    public static final String ARCHITECTURES = "Architectures";
    public static final String STORAGE = "EphemeralStorage";
    public static final String LOGGING = "LoggingConfig";
    public static final String APPLICATION_LEVEL = "ApplicationLogLevel";
    public static final String SYSTEM_LEVEL = "SystemLogLevel";

    private final String defaultGroup;
    private SandboxOptions declared;

    /**
     * @param function the function's name, with or without a version.
     * @param manifest null for a new function.
     */
    public DeclaredOptions(final String function, final Manifest manifest) {
        defaultGroup = "/aws/lambda/" + function.split(":")[0];
        declared = manifest == null ? SandboxOptions.DEFAULTS : manifest.options();
    }

    /** Returns the options as the user last gave them. */
    public SandboxOptions declared() {
        return declared;
    }

    public void set(final Consumer<SandboxOptions.Draft> change) {
        declared = declared.with(change);
    }

    /**
     * Returns the manifest with these options. It is unchanged if no option has changed. Its
     * attribute repeats them, without which equal code and settings would have another digest than
     * in release 0.5.
     */
    public Manifest applyTo(final Manifest manifest) {
        final FunctionRuntime runtime = manifest.runtime();
        final ObjectNode stored = FunctionSetting.fieldsOf(manifest);
        final ObjectNode before = fields(SandboxOptions.DEFAULTS, runtime).setAll(stored);
        final Map<String, String> attributes = new HashMap<>(manifest.attributes());
        for (final Map.Entry<String, JsonNode> field : fields(declared, runtime).properties()) {
            if (!field.getValue().equals(before.get(field.getKey()))) {
                attributes.put(
                        FunctionSetting.ATTRIBUTE,
                        stored.set(field.getKey(), field.getValue()).toString());
            }
        }
        return new Manifest(
                manifest.tenant(),
                runtime,
                manifest.archive(),
                manifest.archiveBytes(),
                manifest.handler(),
                manifest.environment(),
                attributes,
                declared);
    }

    /** Returns a name from Lambda's API as {@link SandboxOptions} has it: empty for any version. */
    public static String runtimeName(final String given) {
        return given.matches("[a-z]+") ? "" : given;
    }

    /** Returns the name of the log group as {@link LogSettings} has it: empty for the default. */
    public String logGroup(final String given) {
        return given.equals(defaultGroup) ? "" : given;
    }

    /** Returns the declared options, apart from the layers, as fields of Lambda's API. */
    public ObjectNode fields(final FunctionRuntime runtime) {
        return fields(declared, runtime);
    }

    private ObjectNode fields(final SandboxOptions options, final FunctionRuntime runtime) {
        final ObjectNode json = Json.object();
        if (runtime != null && runtime != FunctionRuntime.IMAGE) {
            json.put(RUNTIME, orElse(options.runtimeName(), runtime.family()));
        }
        json.putArray(ARCHITECTURES).add(orElse(options.architecture(), "x86_64"));
        json.putObject(STORAGE).put("Size", options.tmpMb());
        final LogSettings log = options.logging();
        final ObjectNode logging =
                json.putObject(LOGGING)
                        .put("LogFormat", log.isJson() ? "JSON" : "Text")
                        .put("LogGroup", orElse(log.group(), defaultGroup));
        if (log.isJson()) {
            logging.put(APPLICATION_LEVEL, log.applicationLevel())
                    .put(SYSTEM_LEVEL, log.systemLevel());
        }
        return json;
    }

    /** Returns the level in upper case, or INFO if it is missing or not one of {@code known}. */
    public static String level(final JsonNode given, final List<String> known) {
        final String level = given.asText().toUpperCase(Locale.ROOT);
        return known.contains(level) ? level : "INFO";
    }

    private static String orElse(final String text, final String otherwise) {
        return text.isEmpty() ? otherwise : text;
    }
}
