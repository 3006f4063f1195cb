package io.berth.front.control;

import static io.berth.functions.DeclaredOptions.APPLICATION_LEVEL;
import static io.berth.functions.DeclaredOptions.ARCHITECTURES;
import static io.berth.functions.DeclaredOptions.LOGGING;
import static io.berth.functions.DeclaredOptions.RUNTIME;
import static io.berth.functions.DeclaredOptions.STORAGE;
import static io.berth.functions.DeclaredOptions.SYSTEM_LEVEL;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.TenantIsolationMode;
import io.berth.client.FunctionSettings;
import io.berth.front.http.LambdaError;
import io.berth.functions.DeclaredOptions;
import io.berth.functions.FunctionDefinition;
import io.berth.functions.ImageCatalog;
import io.berth.functions.ImageOrigin;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.image.ResolvedImage;
import io.berth.json.Json;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.packaging.Archive;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.StoredImage;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.storage.Sha256;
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
import java.util.function.Consumer;

/** Translates between a {@link FunctionDefinition} and the JSON of Lambda's API. */
final class Configuration {

    private static final String ENVIRONMENT = "Environment";
    private static final String TENANCY = "TenancyConfig";
    private static final String MODE = "TenantIsolationMode";
    private static final DateTimeFormatter DATE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSZ").withZone(ZoneOffset.UTC);

    private final Catalog catalog;
    private final FunctionDefinition definition;

    private Configuration(
            final Catalog catalog, final FunctionSettings settings, final Manifest manifest) {
        this.catalog = catalog;
        definition = new FunctionDefinition(settings, manifest);
    }

    static Configuration ofNew(final Catalog catalog, final FunctionName name) {
        final Consumer<FunctionSettings.Draft> lambdas =
                draft -> {
                    draft.kind = SandboxKind.PROCESS;
                    draft.timeoutNs = TimeUnit.SECONDS.toNanos(3);
                };
        return new Configuration(
                catalog, FunctionSettings.defaults(name.tenant(), name.name()).with(lambdas), null);
    }

    static Configuration read(final Catalog catalog, final StoredFunction function) {
        final FunctionSettings settings = catalog.describe(function).settings();
        return new Configuration(catalog, settings, Manifests.of(catalog, settings));
    }

    /** Reads the configuration but tolerates a lost manifest, which must not fail a whole list. */
    static Configuration readForList(final Catalog catalog, final FunctionSettings settings) {
        return new Configuration(catalog, settings, Manifests.unlessLost(catalog, settings));
    }

    FunctionSettings settings() {
        return definition.settings;
    }

    /** Returns the deployed image, or null if this is no image function. */
    ImageOrigin origin() {
        return ImageOrigin.of(definition.former);
    }

    String architecture() {
        return definition.options.fields(null).path(DeclaredOptions.ARCHITECTURES).path(0).asText();
    }

    Configuration expecting(final ResolvedImage image) {
        definition.expectImage(new ImageOrigin(image.uri(), image.digest()), image.architecture());
        return this;
    }

    Configuration with(final StoredImage image, final String uri) {
        definition.useImage(image, uri);
        return this;
    }

    /** Returns the number that publishing the function with this image would give. */
    int versionWith(final StoredFunction function, final ResolvedImage image) {
        final List<Qualifier> versions = function.versions().versions();
        final StoredFunction newest = function.as(versions.get(versions.size() - 1).name());
        final Configuration published = read(catalog, newest);
        if (versions.size() > 1
                && new ImageOrigin(image.uri(), image.digest()).equals(published.origin())
                && image.architecture().equals(published.architecture())) {
            final StoredImage same =
                    FunctionFiles.access(
                            () ->
                                    StoredImage.read(
                                            catalog.code,
                                            settings().tenant(),
                                            published.definition.former.archive()));
            if (!LambdaCatalog.of(catalog)
                    .makesVersion(function, with(same, image.uri()).store(null, new Warnings()))) {
                return newest.qualifier().route().version();
            }
        }
        return function.versions().nextVersion();
    }

    /** Refuses new code of another package type than the function's. */
    Configuration requirePackageType(final boolean isImage) {
        if (isImage != (origin() != null)) {
            throw LambdaError.invalidParameter(
                    isImage
                            ? "Please don't provide ImageUri when updating a function with packageType Zip."
                            : "Please provide ImageUri when updating a function with packageType Image.");
        }
        return this;
    }

    /** Applies the fields that the request contains and leaves the others unchanged. */
    Configuration take(final FunctionName name, final Input input, final Warnings warnings) {
        UnusedSettings.take(input, definition.fields, warnings);
        if (origin() != null) {
            ImageFields.refuseZipFields(input);
        }
        if (input.has(ImageConfig.FIELD)) {
            definition.setImageConfig(ImageFields.config(input.object(ImageConfig.FIELD)));
        }
        final Integer seconds = input.number("Timeout", 1, 900);
        final Integer memoryMb = input.number("MemorySize", 128, 10_240);
        if (seconds != null) {
            definition.settings = settings().with(s -> s.timeoutNs = seconds * 1_000_000_000L);
        }
        if (memoryMb != null) {
            definition.settings = settings().with(s -> s.memoryMb = memoryMb);
        }
        // Front ends of every release must write the same manifest, which has this field.
        if (input.has("Description")) {
            definition.fields.put("Description", "");
        }
        for (final FunctionSetting setting : FunctionSetting.values()) {
            input.setting(setting).ifPresent(value -> setting.set(definition.fields, value));
        }
        checkTenancy(input);
        takeOptions(input, warnings);
        if (input.has(RUNTIME)) {
            final String given = input.text(RUNTIME, 64);
            definition.runtime = runtimeOf(given);
            definition.options.set(draft -> draft.runtimeName = DeclaredOptions.runtimeName(given));
        }
        definition.handler =
                Objects.toString(input.text("Handler", 128, "[^\\s]*"), definition.handler);
        if (input.has(ENVIRONMENT)) {
            definition.environment = input.object(ENVIRONMENT).texts("Variables");
            definition.fields.putObject(ENVIRONMENT);
        }

        if (input.has("Layers")) {
            final List<Layer> layers =
                    FunctionLayers.resolve(
                            catalog, name, input, definition.options.declared().layers());
            definition.options.set(draft -> draft.layers = layers);
        }
        return this;
    }

    private void checkTenancy(final Input input) {
        if (input.isSet(TENANCY)) {
            Input.oneOf(
                    input.object(TENANCY).require(MODE).text(MODE, 64),
                    "tenancyConfig.tenantIsolationMode",
                    FunctionSetting.PER_TENANT);
        }
        if (definition.fields.has(TENANCY)
                && definition
                        .fields
                        .at("/SnapStart/ApplyOn")
                        .asText()
                        .equals("PublishedVersions")) {
            throw TenantIsolationMode.excludes("SnapStart");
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
    FunctionSettings store(final Archive archive, final Warnings warnings) {
        if (definition.settings.kind() != SandboxKind.PROCESS) {
            if (archive != null
                    || definition.runtime != null
                    || !definition.fields.isEmpty()
                    || !definition.handler.isEmpty()
                    || !definition.options.declared().equals(SandboxOptions.DEFAULTS)) {
                if (ServerFunctions.hasServers(definition.settings)) {
                    throw ServerFunctions.takesNoCode(definition.settings);
                }
                throw LambdaError.invalidParameter(
                        "This function runs inside the workers: only MemorySize and Timeout can be changed here.");
            }
            return definition.settings;
        }
        if (definition.runtime == null
                || definition.handler.isEmpty()
                        && definition.runtime != FunctionRuntime.PROVIDED
                        && definition.runtime != FunctionRuntime.IMAGE) {
            throw LambdaError.invalidParameter(
                    "Runtime and Handler are mandatory parameters for functions created with deployment packages.");
        }
        if (archive != null) {
            requirePackageType(false);
            definition.upload(archive);
        }
        return definition.store(catalog, warnings::add);
    }

    String codeSha256() {
        if (origin() != null) {
            return origin().digest();
        }
        return Base64.getEncoder()
                .encodeToString(
                        HexFormat.of()
                                .parseHex(
                                        definition.former == null
                                                ? Sha256.of(
                                                        definition.settings.code().getBytes(UTF_8))
                                                : definition.former.archive()));
    }

    long codeSize() {
        return definition.former == null ? 0 : definition.former.archiveBytes();
    }

    /** Returns the configuration as list responses show it, without state fields. */
    ObjectNode listed(final StoredFunction function) {
        return listed(function, new HashMap<>());
    }

    /**
     * {@code queues} keeps each function's dead-letter queue, which its versions share, for one
     * list.
     */
    ObjectNode listed(final StoredFunction function, final Map<String, String> queues) {
        final StoredFunction version =
                function.as(Qualifier.nameOf(function.qualifier().route().version()));
        final ObjectNode json =
                Json.object()
                        .put("FunctionName", function.name().name())
                        .put("FunctionArn", function.name().shownIn(definition.region).arn())
                        .put("Version", version.qualifier().name())
                        .put("Role", Arn.of("iam", "", "role/berth"))
                        .put("Description", "")
                        .put("CodeSize", codeSize())
                        .put("CodeSha256", codeSha256())
                        .put(
                                "Timeout",
                                TimeUnit.NANOSECONDS.toSeconds(definition.settings.timeoutNs() - 1)
                                        + 1)
                        .put("MemorySize", definition.settings.memoryMb())
                        .put("LastModified", changedAt(version.qualifier()))
                        .put("RevisionId", version.revisionId())
                        .put("PackageType", "Zip");
        json.putObject("TracingConfig").put("Mode", "PassThrough");
        json.putObject("SnapStart").put("ApplyOn", "None").put("OptimizationStatus", "Off");
        json.setAll(definition.fields);
        json.setAll(definition.options.fields(definition.runtime));
        FunctionLayers.addTo(
                json, function.name().region(), definition.options.declared().layers());
        if (version.note("Description").isTextual()) {
            json.set("Description", version.note("Description"));
        }
        final FunctionSetting queue = FunctionSetting.DEAD_LETTER_QUEUE;
        if (version.name().isLatest()) {
            queues.put(function.name().name(), definition.fields.at(queue.path).asText());
        } else {
            queue.set(
                    json,
                    queues.computeIfAbsent(
                            function.name().name(),
                            any -> LambdaCatalog.of(catalog).deadLetterQueue(function.name())));
        }
        if (origin() != null) {
            ImageFields.show(json);
        } else if (definition.former != null) {
            json.put("Handler", definition.handler);
        }
        if (definition.fields.has(ENVIRONMENT) || !definition.environment.isEmpty()) {
            definition.environment.forEach(json.putObject(ENVIRONMENT).putObject("Variables")::put);
        }
        return json;
    }

    /** Adds the state fields that SDK waiters poll. Only the import of an image takes time. */
    ObjectNode whole(final StoredFunction function) {
        final ObjectNode json =
                listed(function).put("State", "Active").put("LastUpdateStatus", "Successful");
        if (origin() != null) {
            if (function.qualifier().route().version() == 0) {
                LambdaCatalog.of(catalog)
                        .imports
                        .of(function)
                        .ifPresent(
                                status ->
                                        ImageFields.showState(
                                                json, status, ImageCatalog.lacksImage(settings())));
            }
        } else if (definition.former != null) {
            json.putObject("RuntimeVersionConfig")
                    .put(
                            "RuntimeVersionArn",
                            "arn:aws:lambda:"
                                    + function.name().shownIn(definition.region).region()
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

    /** Sets the options that the request contains and leaves the others unchanged. */
    private void takeOptions(final Input input, final Warnings warnings) {
        final DeclaredOptions options = definition.options;
        for (final String architecture : input.list(ARCHITECTURES, 1)) {
            if (!DeclaredOptions.ARCHITECTURE_NAMES.contains(architecture)) {
                throw Input.invalid(
                        List.of(architecture),
                        ARCHITECTURES,
                        "satisfy constraint: [Member must satisfy enum value set: [x86_64, arm64], Member must not be null]");
            }
            options.set(draft -> draft.architecture = architecture);
        }
        final Integer tmpMb =
                input.object(STORAGE).number("Size", SandboxOptions.DEFAULT_TMP_MB, 10_240);
        if (tmpMb != null) {
            options.set(draft -> draft.tmpMb = tmpMb);
        }
        if (input.has(LOGGING)) {
            final Input given = input.object(LOGGING);
            final boolean isJson = "JSON".equals(given.choice("LogFormat", "JSON", "Text"));
            final LogSettings logging =
                    new LogSettings(
                            isJson,
                            logLevel(given, APPLICATION_LEVEL, isJson, warnings),
                            logLevel(given, SYSTEM_LEVEL, isJson, warnings),
                            options.logGroup(Objects.toString(given.text("LogGroup", 512), "")));
            options.set(draft -> draft.logging = logging);
        }
    }

    /** Only warns of a level that Lambda would refuse. */
    private static String logLevel(
            final Input logging,
            final String field,
            final boolean isJson,
            final Warnings warnings) {
        if (!logging.isSet(field)) {
            return "INFO";
        }
        if (!isJson) {
            warnings.add(field + " has no effect unless LogFormat is JSON");
            return "INFO";
        }
        final List<String> known =
                field.equals(SYSTEM_LEVEL)
                        ? DeclaredOptions.SYSTEM_LEVELS
                        : DeclaredOptions.APPLICATION_LEVELS;
        final String level = DeclaredOptions.level(logging.json().get(field), known);
        if (!level.equalsIgnoreCase(logging.text(field, 5))) {
            warnings.add(field + " is not one of " + known + ", so INFO is used");
        }
        return level;
    }
}
