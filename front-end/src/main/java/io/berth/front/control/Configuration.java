package io.berth.front.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.client.FunctionSettings;
import io.berth.code.Archive;
import io.berth.code.BadCode;
import io.berth.code.FunctionRuntime;
import io.berth.code.Manifest;
import io.berth.control.Sha256;
import io.berth.front.cell.FunctionName;
import io.berth.front.http.Json;
import io.berth.front.http.LambdaError;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * A version's configuration in Lambda's terms. Fields that the cluster does not use are stored in a
 * manifest attribute, so they are published and rolled back with the manifest.
 */
final class Configuration {
    private static final String ATTRIBUTE = "lambda";
    private static final String RUNTIME = "Runtime";
    private static final String ARCHITECTURES = "Architectures";
    private static final String LOGGING = "LoggingConfig";
    private static final String ENVIRONMENT = "Environment";
    private static final String ROLE =
            "arn:(aws[a-zA-Z-]*)?:iam::\\d{12}:role/?[a-zA-Z_0-9+=,.@\\-_/]+";
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    /** The manifest, or null if the function is new, is not a process, or its manifest is lost. */
    private final Manifest manifest;

    private final ObjectNode kept;
    private FunctionSettings settings;
    private FunctionRuntime runtime;
    private String handler = "";
    private Map<String, String> environment = Map.of();

    Configuration(final FunctionSettings settings, final Manifest manifest) {
        this.settings = settings;
        this.manifest = manifest;
        kept =
                manifest == null
                        ? Json.object()
                        : Documents.objectOf(
                                manifest.attributes().getOrDefault(ATTRIBUTE, "").getBytes(UTF_8));
        if (manifest != null) {
            runtime = manifest.runtime();
            handler = manifest.handler();
            environment = manifest.environment();
        }
    }

    static Configuration ofNew(final FunctionName name) {
        return new Configuration(
                FunctionSettings.defaults(name.tenant(), name.name())
                        .with(
                                s -> {
                                    s.kind = SandboxKind.PROCESS;
                                    s.timeoutNs = TimeUnit.SECONDS.toNanos(3);
                                }),
                null);
    }

    static Configuration read(final Catalog catalog, final StoredFunction function) {
        final FunctionSettings settings = catalog.describe(function).settings();
        return new Configuration(settings, catalog.documents.manifest(settings));
    }

    /** Reads the configuration but tolerates a lost manifest, which must not fail a whole list. */
    static Configuration readForList(final Catalog catalog, final FunctionSettings settings) {
        return new Configuration(settings, catalog.documents.manifestUnlessLost(settings));
    }

    FunctionSettings settings() {
        return settings;
    }

    /** Applies the fields that the request contains and leaves the others unchanged. */
    Configuration take(final Input input) {
        input.refuse(
                "Layers",
                "VpcConfig",
                "DeadLetterConfig",
                "KMSKeyArn",
                "FileSystemConfigs",
                "ImageConfig",
                "SnapStart",
                "CodeSigningConfigArn",
                "CapacityProviderConfig",
                "DurableConfig",
                "TenancyConfig",
                "PublishTo");
        if ("Image".equals(input.choice("PackageType", "Zip", "Image"))) {
            throw LambdaError.unsupported("A container image");
        }
        final Integer seconds = input.number("Timeout", 1, 900);
        final Integer memoryMb = input.number("MemorySize", 128, 10_240);
        settings =
                settings.with(
                        s -> {
                            s.timeoutNs =
                                    seconds == null
                                            ? s.timeoutNs
                                            : TimeUnit.SECONDS.toNanos(seconds);
                            s.memoryMb = memoryMb == null ? s.memoryMb : memoryMb;
                        });
        takeKept(input);
        if (input.has(RUNTIME)) {
            runtime = runtimeOf(input.text(RUNTIME, 64));
            kept.set(RUNTIME, input.json().get(RUNTIME));
        }
        handler = Objects.toString(input.text("Handler", 128, "[^\\s]*"), handler);
        if (input.has(ENVIRONMENT)) {
            environment = input.object(ENVIRONMENT).texts("Variables");
            kept.putObject(ENVIRONMENT);
        }
        return this;
    }

    private void takeKept(final Input input) {
        keep(kept, "Role", input.text("Role", 2_048, ROLE));
        keep(kept, "Description", input.text("Description", 256));
        for (final String architecture : input.list(ARCHITECTURES, 1)) {
            if (!architecture.matches("x86_64|arm64")) {
                throw Input.invalid(
                        List.of(architecture),
                        ARCHITECTURES,
                        "satisfy constraint: [Member must satisfy enum value set: [x86_64, arm64], Member must not be null]");
            }
            kept.putArray(ARCHITECTURES).add(architecture);
        }
        final Integer storage = input.object("EphemeralStorage").number("Size", 512, 10_240);
        if (storage != null) {
            kept.putObject("EphemeralStorage").put("Size", storage);
        }
        final String tracing =
                input.object("TracingConfig").choice("Mode", "Active", "PassThrough");
        if (tracing != null) {
            kept.putObject("TracingConfig").put("Mode", tracing);
        }
        if (input.has(LOGGING)) {
            final Input said = input.object(LOGGING);
            final ObjectNode logging = logging();
            keep(logging, "LogGroup", said.text("LogGroup", 512));
            if ("JSON".equals(said.choice("LogFormat", "JSON", "Text"))) {
                logging.put("LogFormat", "JSON");
                for (final String level : List.of("ApplicationLogLevel", "SystemLogLevel")) {
                    logging.put(level, Objects.toString(said.text(level, 5), "INFO"));
                }
            }
            kept.set(LOGGING, logging);
        }
    }

    private static void keep(final ObjectNode in, final String field, final String value) {
        if (value != null) {
            in.put(field, value);
        }
    }

    private static FunctionRuntime runtimeOf(final String name) {
        if (!name.matches("(python|nodejs|java|provided)([0-9.][0-9a-z.]*)?")) {
            throw LambdaError.invalidParameter(
                    "Value "
                            + name
                            + " at 'runtime' is not supported by Berth: it runs python*, nodejs*, java* and provided*.");
        }
        return FunctionRuntime.parse(name);
    }

    /** Stores the manifest and the archive on the nodes. A null archive keeps the current code. */
    FunctionSettings store(final Documents documents, final Archive archive) {
        if (settings.kind() != SandboxKind.PROCESS) {
            if (archive != null || !kept.isEmpty() || !handler.isEmpty()) {
                throw LambdaError.invalidParameter(
                        "This function runs inside the workers: only MemorySize and Timeout can be changed here.");
            }
            return settings;
        }
        if (runtime == null || handler.isEmpty() && runtime != FunctionRuntime.PROVIDED) {
            throw LambdaError.invalidParameter(
                    "Runtime and Handler are mandatory parameters for functions created with deployment packages.");
        }
        final Map<String, String> attributes =
                new HashMap<>(manifest == null ? Map.of() : manifest.attributes());
        if (!kept.isEmpty()) {
            attributes.put(ATTRIBUTE, kept.toString());
        }
        try {
            settings =
                    documents.store(
                            settings,
                            new Manifest(
                                    settings.tenant(),
                                    runtime,
                                    archive == null ? manifest.archive() : archive.digest(),
                                    archive == null ? manifest.archiveBytes() : archive.bytes(),
                                    handler,
                                    environment,
                                    attributes),
                            archive);
            return settings;
        } catch (final BadCode ex) {
            throw LambdaError.invalidParameter(ex.getMessage());
        }
    }

    String codeSha256() {
        return Base64.getEncoder()
                .encodeToString(
                        HexFormat.of()
                                .parseHex(
                                        manifest == null
                                                ? Sha256.of(settings.code().getBytes(UTF_8))
                                                : manifest.archive()));
    }

    long codeSize() {
        return manifest == null ? 0 : manifest.archiveBytes();
    }

    /** Returns the configuration as list responses show it, without state fields. */
    ObjectNode listed(final StoredFunction function) {
        final StoredFunction version =
                function.as(Qualifier.nameOf(function.qualifier().route().version()));
        final ObjectNode json =
                Json.object()
                        .put("FunctionName", function.name().name())
                        .put("FunctionArn", function.name().arn())
                        .put("Version", version.qualifier().name())
                        .put("Role", "arn:aws:iam::" + FunctionName.ACCOUNT + ":role/berth")
                        .put("Description", "")
                        .put("CodeSize", codeSize())
                        .put("CodeSha256", codeSha256())
                        .put(
                                "Timeout",
                                TimeUnit.NANOSECONDS.toSeconds(settings.timeoutNs() - 1) + 1)
                        .put("MemorySize", settings.memoryMb())
                        .put("LastModified", changedAt(version.qualifier()))
                        .put("RevisionId", version.revisionId())
                        .put("PackageType", "Zip");
        json.putArray(ARCHITECTURES).add("x86_64");
        json.putObject("EphemeralStorage").put("Size", 512);
        json.putObject("TracingConfig").put("Mode", "PassThrough");
        json.putObject("SnapStart").put("ApplyOn", "None").put("OptimizationStatus", "Off");
        json.set(LOGGING, logging());
        json.setAll(kept);
        keep(json, "Description", version.note("Description").textValue());
        if (manifest != null) {
            json.put(RUNTIME, runtimeName()).put("Handler", handler);
        }
        if (kept.has(ENVIRONMENT) || !environment.isEmpty()) {
            environment.forEach(json.putObject(ENVIRONMENT).putObject("Variables")::put);
        }
        return json;
    }

    /** Adds the state fields that SDK waiters poll. A stored function is always active. */
    ObjectNode whole(final StoredFunction function) {
        final ObjectNode json =
                listed(function).put("State", "Active").put("LastUpdateStatus", "Successful");
        if (manifest != null) {
            json.putObject("RuntimeVersionConfig")
                    .put(
                            "RuntimeVersionArn",
                            "arn:aws:lambda:"
                                    + function.name().region()
                                    + "::runtime:"
                                    + Sha256.of(runtimeName().getBytes(UTF_8)));
        }
        return json;
    }

    /** Returns the runtime name as last requested, unless {@code berth} has changed the runtime. */
    private String runtimeName() {
        final String family =
                switch (runtime) {
                    case NODE -> "nodejs";
                    case HANDLER -> "java";
                    default -> runtime.text();
                };
        final String said = kept.path(RUNTIME).asText();
        return said.startsWith(family) ? said : family;
    }

    private ObjectNode logging() {
        return Json.object()
                .put("LogFormat", "Text")
                .put("LogGroup", "/aws/lambda/" + settings.name().split(":")[0]);
    }

    static String changedAt(final Qualifier qualifier) {
        return date(Instant.EPOCH.plusNanos(qualifier.changedAtNs()));
    }

    static String date(final Instant time) {
        return DATE.format(time);
    }
}
