package io.berth.catalog;

import io.berth.client.FunctionSettings;
import io.berth.code.Archive;
import io.berth.code.BadCode;
import io.berth.code.CodeClient;
import io.berth.code.Manifest;
import io.berth.code.RuntimeChoice;
import io.berth.code.RuntimeLabels;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        final String labels = labels(settings, choice.labels().stream());
        manifest.checkSizeWithLayers(archive);
        if (archive != null) {
            nodes.put(settings.tenant(), archive);
        }
        final String digest = nodes.put(settings.tenant(), manifest.toBytes());
        return settings.with(
                s -> {
                    s.kind = SandboxKind.PROCESS;
                    s.code = digest;
                    s.labels = labels;
                });
    }

    /** Returns the settings with the runtime labels of {@code former}, for unchanged code. */
    public static FunctionSettings withRuntimeOf(
            final FunctionSettings former, final FunctionSettings settings) {
        final String labels = labels(settings, labelsOf(former).filter(RuntimeLabels::isAutomatic));
        return settings.with(s -> s.labels = labels);
    }

    private static String labels(final FunctionSettings settings, final Stream<String> ofRuntime) {
        final String labels =
                Stream.concat(
                                labelsOf(settings)
                                        .filter(label -> !RuntimeLabels.isAutomatic(label)),
                                ofRuntime)
                        .collect(Collectors.joining(","));
        if (!LabelText.isValid(labels)) {
            throw new BadCode("including its runtime label, a function may have " + LabelText.RULE);
        }
        return labels;
    }

    private static Stream<String> labelsOf(final FunctionSettings settings) {
        return RuntimeChoice.split(settings.labels());
    }
}
