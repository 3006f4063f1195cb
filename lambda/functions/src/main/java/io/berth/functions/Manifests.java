package io.berth.functions;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.manifest.Manifest;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import io.berth.wire.NameText;
import java.io.IOException;

/** Reads the manifests of functions. Methods block and throw as those of {@link Catalog}. */
public final class Manifests {
    private Manifests() {}

    /** Returns the function's manifest, or null if the function does not run as a process. */
    public static Manifest of(final Catalog catalog, final FunctionSettings function) {
        return FunctionFiles.access(() -> read(catalog, function));
    }

    /** Like {@link #of}, but also returns null if no node has an intact manifest. */
    public static Manifest unlessLost(final Catalog catalog, final FunctionSettings function) {
        return FunctionFiles.unlessLost(() -> read(catalog, function), null);
    }

    /** Returns the manifest of an in-process function, or null if its jar is not stored. */
    public static Manifest ofJar(final Catalog catalog, final FunctionSettings function) {
        final String digest =
                function.kind() == SandboxKind.HANDLER
                        ? CodeContent.manifestIn(function.code())
                        : "";
        return digest.isEmpty()
                ? null
                : FunctionFiles.access(
                        () -> Manifest.parse(catalog.files.get(function.tenant(), digest)));
    }

    /**
     * Returns the manifest of a process or of a stored jar, or null if the function has neither.
     */
    public static Manifest any(final Catalog catalog, final FunctionSettings function) {
        return function.kind() == SandboxKind.PROCESS
                ? of(catalog, function)
                : ofJar(catalog, function);
    }

    private static Manifest read(final Catalog catalog, final FunctionSettings function)
            throws IOException {
        return function.kind() == SandboxKind.PROCESS
                ? Manifest.parse(catalog.files.get(function.tenant(), function.code()))
                : null;
    }

    /** Returns the name with the region that the API shows. The function need not exist. */
    public static FunctionName shown(final Catalog catalog, final FunctionName name) {
        final FunctionInfo latest =
                NameText.isPossible(name.name()) ? catalog.find(name.withQualifier(null)) : null;
        final Manifest manifest = latest == null ? null : unlessLost(catalog, latest.settings());
        return manifest == null ? name : name.shownIn(manifest.region());
    }
}
