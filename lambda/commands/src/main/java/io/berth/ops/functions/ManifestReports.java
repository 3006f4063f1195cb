package io.berth.ops.functions;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.functions.DeclaredOptions;
import io.berth.functions.ImageCatalog;
import io.berth.functions.ImageOrigin;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.Manifests;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.manifest.SecretReference;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Output;
import io.berth.ops.command.CodeReports;
import io.berth.ops.command.FunctionText.Field;
import io.berth.ops.logs.AppFunctions;
import io.berth.packaging.ImageConfig;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.Qualifier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Describes the code of functions from their manifests. */
public final class ManifestReports implements CodeReports {
    private static final List<Field> MANIFEST =
            List.of(
                    new Field("runtime", "runtime"),
                    new Field("runtimeName", "runtime version"),
                    new Field("architecture", "architecture"),
                    new Field("handler", "handler"),
                    new Field("image", "image"),
                    new Field("imageDigest", "image digest"),
                    new Field("entryPoint", "entry point"),
                    new Field("command", "command"),
                    new Field("workingDirectory", "working directory"),
                    new Field("archiveBytes", "size (zipped)"),
                    new Field("layers", "layers"),
                    new Field("ephemeralStorageMb", "ephemeral storage"),
                    new Field("logFormat", "log format"),
                    new Field("logLevel", "log level"),
                    new Field("systemLogLevel", "system log level"),
                    new Field("logGroup", "log group"),
                    new Field("environment", "environment"));

    @Override
    public Stream<Field> fields() {
        return Stream.concat(
                MANIFEST.stream(),
                Stream.of(FunctionSetting.values()).map(one -> new Field(one.jsonKey, one.label)));
    }

    @Override
    public String kindOf(final FunctionSettings function) {
        return ImageCatalog.isImage(function) ? "IMAGE" : function.kind().name();
    }

    @Override
    public Map<String, String> imagesOf(
            final AdminSession cell, final FunctionVersions read, final Output output) {
        if (!ImageCatalog.isImage(cell.describeFunction(read.tenant(), read.name()).settings())) {
            return null;
        }
        final Map<String, String> images = new LinkedHashMap<>();
        for (final Qualifier version : read.versions()) {
            final FunctionInfo found =
                    cell.describeFunction(read.tenant(), read.nameOf(version.route().version()));
            final ImageOrigin origin =
                    ImageOrigin.of(manifestIfReadable(cell.catalog(output::warn), found));
            if (origin != null) {
                images.put(version.name(), origin.resolvedUri());
            }
        }
        return images;
    }

    @Override
    public String applicationOf(final AdminSession cell, final String tenant, final String name)
            throws IOException {
        return new AppFunctions(cell, tenant).byFunction().getOrDefault(name, "");
    }

    @Override
    public void addCode(
            final AdminSession cell,
            final FunctionSettings function,
            final boolean showsValues,
            final Map<String, Object> report,
            final Output output) {
        final boolean isProcess = function.kind() == SandboxKind.PROCESS;
        try {
            final Catalog catalog = cell.catalog(output::warn);
            final Manifest manifest =
                    isProcess
                            ? Manifests.of(catalog, function)
                            : Manifests.ofJar(catalog, function);
            if (isProcess) {
                report.put("runtime", manifest.runtime().text());
                report.put("handler", manifest.handler());
                report.put("archive", manifest.archive());
            }
            if (manifest != null) {
                report.put("archiveBytes", manifest.archiveBytes());
                final Map<String, String> environment = new TreeMap<>(manifest.environment());
                if (!showsValues) {
                    environment.replaceAll((name, value) -> "***");
                }
                if (!showsValues && isProcess) {
                    manifest.secretVariables()
                            .forEach((name, value) -> environment.put(name, onlyReferences(value)));
                }
                report.put("environment", environment);
            }
            if (isProcess) {
                addSettings(
                        catalog,
                        cell.nameOf(function.tenant(), function.name()),
                        function,
                        manifest,
                        report);
            }
        } catch (final Failure ex) {
            output.tell(
                    "berth: cannot read %s environment: %s"
                            .formatted(isProcess ? "handler and" : "the", ex.getMessage()));
        }
    }

    private static void addSettings(
            final Catalog catalog,
            final FunctionName name,
            final FunctionSettings function,
            final Manifest manifest,
            final Map<String, Object> report) {
        for (final FunctionSetting setting : FunctionSetting.values()) {
            report.put(setting.jsonKey, setting.in(manifest));
        }
        final boolean isVersion = function.name().contains(":");
        if (isVersion) {
            report.put(
                    FunctionSetting.DEAD_LETTER_QUEUE.jsonKey,
                    LambdaCatalog.of(catalog).deadLetterQueue(name));
        }
        addOptions(new DeclaredOptions(function.name(), manifest).declared(), report);
        addImage(manifest, report);
        if (manifest.isImage() && !isVersion) {
            LambdaCatalog.of(catalog)
                    .imports
                    .of(catalog.readForList(name))
                    .ifPresent(status -> report.put("imageImport", status.text()));
        }
    }

    @Override
    public String changesOfCode(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        return changedParts(
                manifestIfReadable(catalog, before), manifestIfReadable(catalog, after));
    }

    /** Adds the sandbox options to a report. Those that do not apply are empty. */
    private static void addOptions(final SandboxOptions options, final Map<String, Object> report) {
        final LogSettings logging = options.logging();
        report.put("runtimeName", options.runtimeName());
        report.put("architecture", options.architecture());
        report.put("layers", options.layers().stream().map(Layer::title).toList());
        report.put("ephemeralStorageMb", options.tmpMb());
        report.put("logFormat", logging.isJson() ? "json" : "text");
        report.put("logLevel", logging.isJson() ? logging.applicationLevel() : "");
        report.put("systemLogLevel", logging.isJson() ? logging.systemLevel() : "");
        report.put("logGroup", logging.group());
    }

    /** Adds an image function's image, and the settings that override the image's own. */
    private static void addImage(final Manifest manifest, final Map<String, Object> report) {
        final ImageOrigin origin = ImageOrigin.of(manifest);
        if (origin != null) {
            final ImageConfig config = ImageConfig.of(manifest);
            report.put("image", origin.uri());
            report.put("imageDigest", "sha256:" + origin.digest());
            report.put("entryPoint", config.entryPoint());
            report.put("command", config.command());
            report.put("workingDirectory", config.workingDirectory());
        }
    }

    @Override
    public List<String> changesOfJar(
            final FunctionInfo before, final FunctionInfo after, final Catalog catalog) {
        try {
            final Manifest was = Manifests.ofJar(catalog, before.settings());
            final Manifest is = Manifests.ofJar(catalog, after.settings());
            final List<String> changes = new ArrayList<>();
            if ((was == null) != (is == null)) {
                changes.add(
                        is == null
                                ? "the jar is no longer stored in the cluster"
                                : "the jar is stored in the cluster");
            }
            changes.addAll(
                    changedVariables(
                            was == null ? Map.of() : was.environment(),
                            is == null ? Map.of() : is.environment()));
            return changes;
        } catch (final Failure ex) {
            return List.of("jar or environment");
        }
    }

    private static List<String> changedVariables(
            final Map<String, String> before, final Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)))
                .map(name -> "variable " + name)
                .toList();
    }

    /** Hides the text around a variable's references to secrets, as any other value is hidden. */
    private static String onlyReferences(final String value) {
        final List<String> references =
                SecretReference.allIn(value).stream().map(Object::toString).toList();
        return references.equals(List.of(value))
                ? value
                : "***" + String.join("***", references) + "***";
    }

    /** Names variables without their values, which may be secrets. */
    private static String changedParts(final Manifest before, final Manifest after) {
        if (before == null || after == null) {
            return "code, handler or environment";
        }
        final List<String> parts = new ArrayList<>();
        if (!before.archive().equals(after.archive()) && !after.isImage()) {
            parts.add("code");
        }
        if (before.runtime() != after.runtime()) {
            parts.add("runtime");
        }
        if (!before.handler().equals(after.handler())) {
            parts.add("handler");
        }
        parts.addAll(changedOptions(before, after));
        Stream.of(FunctionSetting.values())
                .filter(setting -> !setting.in(before).equals(setting.in(after)))
                .forEach(setting -> parts.add(setting.label));
        parts.addAll(changedVariables(before.environment(), after.environment()));
        return parts.isEmpty()
                ? "settings that were made through the Lambda API"
                : String.join(", ", parts);
    }

    private static List<String> changedOptions(final Manifest before, final Manifest after) {
        final Map<String, Object> was = new HashMap<>();
        final Map<String, Object> is = new HashMap<>();
        addOptions(before.options(), was);
        addImage(before, was);
        addOptions(after.options(), is);
        addImage(after, is);
        final List<String> parts = new ArrayList<>();
        MANIFEST.stream()
                .filter(field -> !Objects.equals(was.get(field.key()), is.get(field.key())))
                .forEach(field -> parts.add(field.label()));

        return parts;
    }

    private static Manifest manifestIfReadable(final Catalog catalog, final FunctionInfo function) {
        try {
            return Manifests.unlessLost(catalog, function.settings());
        } catch (final Failure ex) {
            return null;
        }
    }
}
