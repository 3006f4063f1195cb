package io.berth.functions;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.FunctionRuntime;
import io.berth.code.FunctionSetting;
import io.berth.code.LogSettings;
import io.berth.code.Manifest;
import io.berth.code.SandboxOptions;
import io.berth.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads and changes the sandbox options of a function, for Lambda's API and the command line alike.
 *
 * <p>Release 0.2 stored some of them in a manifest attribute, without effect. Such a setting is
 * still shown, but takes effect only when it is set again or new code is deployed, because it could
 * stop the function. The attribute is kept up to date for front ends of that release.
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
    private SandboxOptions effective;

    /**
     * @param function the function's name, with or without a version.
     * @param manifest null for a new function.
     */
    public DeclaredOptions(final String function, final Manifest manifest) {
        defaultGroup = "/aws/lambda/" + function.split(":")[0];
        effective = manifest == null ? SandboxOptions.DEFAULTS : manifest.options();
        declared =
                effective.isLegacy()
                        ? withStored(
                                effective, FunctionSetting.fieldsOf(manifest), manifest.runtime())
                        : effective;
    }

    /** Returns the options as the user last gave them. */
    public SandboxOptions declared() {
        return declared;
    }

    /** Sets options, which take effect even in a legacy function. */
    public void set(final Consumer<SandboxOptions.Draft> change) {
        declared = declared.with(change);
        effective = effective.with(change);
    }

    /** Ends the function's legacy state, so that all declared options take effect. */
    public void deployNewCode() {
        declared = declared.with(draft -> draft.isLegacy = false);
        effective = declared;
    }

    /** Returns the manifest with these options. It is unchanged if no option has changed. */
    public Manifest applyTo(final Manifest manifest) {
        final FunctionRuntime runtime = manifest.runtime();
        final ObjectNode stored = FunctionSetting.fieldsOf(manifest);
        final ObjectNode before =
                fields(withStored(SandboxOptions.DEFAULTS, stored, runtime), runtime);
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
                effective);
    }

    /** Returns what a user should know about a legacy function; nothing for any other. */
    public List<String> warnings() {
        if (!effective.isLegacy()) {
            return List.of();
        }
        final List<String> warnings = new ArrayList<>();
        warnings.add(
                "the code was deployed with release 0.1 or 0.2, so the function keeps that release's behaviour wherever Lambda's could stop it; deploy the code again to end this");
        final List<String> dormant = new ArrayList<>();
        if (!declared.runtimeName().equals(effective.runtimeName())) {
            dormant.add("runtime " + declared.runtimeName());
        }
        if (!declared.architecture().equals(effective.architecture())) {
            dormant.add("architecture " + declared.architecture());
        }
        if (declared.tmpMb() != effective.tmpMb()) {
            dormant.add("ephemeral storage");
        }
        if (!declared.logging().equals(effective.logging())) {
            dormant.add("logging");
        }
        if (!dormant.isEmpty()) {
            warnings.add(
                    "these settings from release 0.2 have no effect until you set them again or deploy the code again: "
                            + String.join(", ", dormant));
        }
        return warnings;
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

    /** Adds the settings in the attribute. Tenants can store anything, so none is trusted. */
    private SandboxOptions withStored(
            final SandboxOptions base, final ObjectNode stored, final FunctionRuntime runtime) {
        final String name = stored.path(RUNTIME).asText();
        final String architecture = stored.path(ARCHITECTURES).path(0).asText();
        final int tmpMb = stored.path(STORAGE).path("Size").asInt();
        final JsonNode logging = stored.path(LOGGING);
        return base.with(
                draft -> {
                    // The command line of 0.2 changed the runtime without changing this name.
                    if (name.startsWith(runtime.family())) {
                        draft.runtimeName = runtimeName(name);
                    }
                    if (architecture.equals("arm64")) {
                        draft.architecture = architecture;
                    }
                    if (tmpMb >= SandboxOptions.DEFAULT_TMP_MB && tmpMb <= 10_240) {
                        draft.tmpMb = tmpMb;
                    }
                    if (logging.isObject()) {
                        draft.logging =
                                new LogSettings(
                                        logging.path("LogFormat").asText().equals("JSON"),
                                        level(logging.path(APPLICATION_LEVEL), APPLICATION_LEVELS),
                                        level(logging.path(SYSTEM_LEVEL), SYSTEM_LEVELS),
                                        logGroup(logging.path("LogGroup").asText()));
                    }
                });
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
