package io.berth.front.control;

import static io.berth.catalog.DeclaredOptions.RUNTIME;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.catalog.DeclaredOptions;
import io.berth.catalog.Deployment;
import io.berth.catalog.WorkerLabels;
import io.berth.client.FunctionSettings;
import io.berth.code.Archive;
import io.berth.code.BadCode;
import io.berth.code.FunctionRuntime;
import io.berth.code.Layer;
import io.berth.code.Manifest;
import io.berth.code.RuntimeChoice;
import io.berth.code.SandboxOptions;
import io.berth.control.Sha256;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import java.io.IOException;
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
    static final String DEAD_LETTER = "DeadLetterConfig";

    private static final String ENVIRONMENT = "Environment";
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    /** The manifest, or null if the function is new, is not a process, or its manifest is lost. */
    private final Manifest manifest;

    private final ObjectNode kept;
    private final DeclaredOptions options;
    private FunctionSettings settings;
    private FunctionRuntime runtime;
    private String handler = "";
    private Map<String, String> environment = Map.of();

    Configuration(final FunctionSettings settings, final Manifest manifest) {
        this.settings = settings;
        this.manifest = manifest;
        kept = manifest == null ? Json.object() : DeclaredOptions.attributeOf(manifest);
        options = new DeclaredOptions(settings.name(), manifest);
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
    Configuration take(final Input input, final Warnings warnings) {
        UnusedSettings.take(input, kept, warnings);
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
        keep(kept, "Description", input.text("Description", 256));
        if (!deadLetterOf(input).isEmpty()) {
            kept.putObject(DEAD_LETTER).put("TargetArn", deadLetterOf(input));
        } else if (input.has(DEAD_LETTER)) {
            kept.remove(DEAD_LETTER);
        }
        OptionFields.take(input, options, warnings);
        if (input.has(RUNTIME)) {
            final String name = input.text(RUNTIME, 64);
            runtime = runtimeOf(name);
            options.set(draft -> draft.runtimeName = DeclaredOptions.runtimeName(name));
        }
        handler = Objects.toString(input.text("Handler", 128, "[^\\s]*"), handler);
        if (input.has(ENVIRONMENT)) {
            environment = input.object(ENVIRONMENT).texts("Variables");
            kept.putObject(ENVIRONMENT);
        }
        return this;
    }

    /** Returns the ARN of the request's dead-letter queue, or an empty string. */
    static String deadLetterOf(final Input input) {
        return Objects.toString(input.object(DEAD_LETTER).text("TargetArn", 1_000), "");
    }

    /** Applies the request's {@code Layers}, if it has that field. */
    Configuration takeLayers(final Catalog catalog, final FunctionName name, final Input input) {
        if (input.has("Layers")) {
            final List<Layer> layers =
                    FunctionLayers.resolve(
                            catalog.layers, name, input, options.declared().layers());
            options.set(draft -> draft.layers = layers);
        }
        return this;
    }

    private static void keep(final ObjectNode in, final String field, final String value) {
        if (value != null) {
            in.put(field, value);
        }
    }

    private static FunctionRuntime runtimeOf(final String name) {
        if (!name.matches("(python|nodejs|java|ruby|provided)([0-9.][0-9a-z.]*)?|go1\\.x")) {
            throw LambdaError.invalidParameter(
                    "Value "
                            + name
                            + " at 'runtime' is not supported by Berth: it runs python*, nodejs*, java*, ruby*, go1.x and provided*.");
        }
        return FunctionRuntime.parse(name);
    }

    /** Stores the manifest and the archive on the nodes. A null archive keeps the current code. */
    FunctionSettings store(final Catalog catalog, final Archive archive, final Warnings warnings) {
        if (settings.kind() != SandboxKind.PROCESS) {
            if (archive != null
                    || runtime != null
                    || !kept.isEmpty()
                    || !handler.isEmpty()
                    || !options.declared().equals(SandboxOptions.DEFAULTS)) {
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
            attributes.put(DeclaredOptions.ATTRIBUTE, kept.toString());
        }
        if (archive != null) {
            options.deployNewCode();
        }
        options.warnings().forEach(warnings::add);
        try {
            final Manifest wanted =
                    options.applyTo(
                            new Manifest(
                                    settings.tenant(),
                                    runtime,
                                    archive == null ? manifest.archive() : archive.digest(),
                                    archive == null ? manifest.archiveBytes() : archive.bytes(),
                                    handler,
                                    environment,
                                    attributes));
            final RuntimeChoice choice =
                    WorkerLabels.choose(catalog.cell.anyNode(), settings, wanted, warnings::add);
            return Deployment.store(catalog.cell.codeClient(), settings, wanted, archive, choice);
        } catch (final IOException ex) {
            throw Documents.failure(ex);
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
                        .put("Role", Arn.of("iam", "", "role/berth"))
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
        json.putObject("TracingConfig").put("Mode", "PassThrough");
        json.putObject("SnapStart").put("ApplyOn", "None").put("OptimizationStatus", "Off");
        json.setAll(kept);
        json.setAll(options.fields(runtime));
        FunctionLayers.addTo(json, function.name().region(), options.declared().layers());
        keep(json, "Description", version.note("Description").textValue());
        if (manifest != null) {
            json.put("Handler", handler);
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
                                    + Sha256.of(json.path(RUNTIME).asText().getBytes(UTF_8)));
        }
        return json;
    }

    static String changedAt(final Qualifier qualifier) {
        return date(Instant.EPOCH.plusNanos(qualifier.changedAtNs()));
    }

    static String date(final Instant time) {
        return DATE.format(time);
    }
}
