package io.berth.ops.functions;

import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.functions.Manifests;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.command.FunctionSettingsOptions;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.wire.CodeContent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

/** Stores the jar and the environment of an in-process function on the nodes. */
final class JarChange {
    private final FunctionSettings base;
    private final FunctionSettings wanted;
    private final CodeOptions options;
    private final Output output;

    JarChange(
            final FunctionSettings base,
            final FunctionSettings wanted,
            final CodeOptions options,
            final Output output) {
        this.base = base;
        this.wanted = wanted;
        this.options = options;
        this.output = output;
    }

    /** Returns the settings to deploy. A function without variables can do with its path alone. */
    FunctionSettings store(final AdminSession cell) {
        final Catalog catalog = cell.catalog(output::warn);
        final Manifest former = Manifests.ofJar(catalog, base);
        final Map<String, String> environment =
                options.laidOn(former == null ? Map.of() : former.environment());
        final boolean keepsJar =
                former != null && CodeContent.in(base.code()).equals(CodeContent.in(wanted.code()));
        if (environment.isEmpty() && CodeContent.in(wanted.code()).isEmpty()) {
            return wanted;
        }
        try {
            requireStorable();
            final String manifest =
                    FunctionFiles.access(
                            () ->
                                    keepsJar
                                            ? put(
                                                    catalog,
                                                    former.archive(),
                                                    former.archiveBytes(),
                                                    environment)
                                            : upload(catalog, environment));
            return wanted.with(
                    s ->
                            s.code =
                                    CodeContent.withManifest(
                                            s.code, manifest, !environment.isEmpty()));
        } catch (final Failure | UserError obstacle) {
            if (!environment.isEmpty()) {
                throw obstacle;
            }
            output.warn(
                    "every worker needs the jar at "
                            + jar()
                            + ", because it was not stored in the cluster: "
                            + obstacle.getMessage());
            return wanted.with(s -> s.code = CodeContent.withoutManifest(s.code));
        }
    }

    private void requireStorable() {
        Checks.check(
                !CodeContent.in(wanted.code()).isEmpty(),
                "an in-process function with variables needs its jar on this host: name it with --handler JAR#CLASS");
        final String longest = CodeContent.withManifest(wanted.code(), "0".repeat(64), true);
        Checks.check(
                longest.getBytes(StandardCharsets.UTF_8).length
                        <= FunctionSettingsOptions.MAX_CODE_BYTES,
                "the jar's path and the class name are too long together: move the jar to a shorter path");
    }

    private String upload(final Catalog catalog, final Map<String, String> environment)
            throws IOException {
        final Path jar = jar();
        Checks.check(
                Files.isRegularFile(jar)
                        && CodeContent.of(jar).equals(CodeContent.in(wanted.code())),
                jar + " is not the jar that was deployed: name the jar with --handler JAR#CLASS");
        final Path zip = Files.createTempFile("berth-code", ".zip");
        zip.toFile().deleteOnExit();
        try {
            final Archive archive =
                    new SourceTree(
                                    jar.toAbsolutePath().getParent(),
                                    Map.of(CodeContent.STORED_JAR, jar),
                                    Set.of())
                            .pack(zip);
            catalog.code.put(wanted.tenant(), archive.digest(), archive.file());
            return put(catalog, archive.digest(), archive.bytes(), environment);
        } finally {
            Files.deleteIfExists(zip);
        }
    }

    private String put(
            final Catalog catalog,
            final String archive,
            final long bytes,
            final Map<String, String> environment)
            throws IOException {
        final String code = CodeContent.without(wanted.code());
        final String className = code.substring(code.lastIndexOf('#') + 1);
        return catalog.code.put(
                wanted.tenant(),
                new Manifest(
                                wanted.tenant(),
                                FunctionRuntime.HANDLER,
                                archive,
                                bytes,
                                className,
                                environment,
                                Map.of())
                        .toBytes());
    }

    private Path jar() {
        return Path.of(wanted.code().substring(0, wanted.code().lastIndexOf('#')));
    }
}
