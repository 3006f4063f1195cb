package io.berth.functions;

import io.berth.catalog.FunctionLabels;
import io.berth.client.FunctionSettings;
import io.berth.code.CodeClient;
import io.berth.manifest.Manifest;
import io.berth.packaging.Archive;
import io.berth.packaging.RuntimeChoice;
import io.berth.schemas.protocol.SandboxKind;
import java.io.IOException;

/** Deploys code in the required order: store it on the nodes, then refer to it in settings. */
public final class Deployment {
    private Deployment() {}

    /**
     * Stores the archive and the manifest on a majority of nodes.
     *
     * @param archive null if the function keeps its current archive.
     * @return settings that refer to the code. Send them to the cluster immediately, because nodes
     *     delete code that no function refers to.
     */
    public static FunctionSettings store(
            final CodeClient nodes,
            final FunctionSettings settings,
            final Manifest manifest,
            final Archive archive,
            final RuntimeChoice choice)
            throws IOException {
        if (!manifest.tenant().equals(settings.tenant())
                || archive != null && !archive.digest().equals(manifest.archive())) {
            throw new IllegalArgumentException("the manifest names another tenant or archive");
        }
        final String labels = FunctionLabels.of(settings, choice.labels().stream());
        Archive.checkSizeWithLayers(manifest, archive);
        if (archive != null) {
            nodes.put(settings.tenant(), archive.digest(), archive.file());
        }
        final String digest = nodes.put(settings.tenant(), manifest.toBytes());
        return settings.with(
                s -> {
                    s.kind = SandboxKind.PROCESS;
                    s.code = digest;
                    s.labels = labels;
                });
    }
}
