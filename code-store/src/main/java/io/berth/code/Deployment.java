package io.berth.code;

import io.berth.client.FunctionSettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The one way to give a function code: first the nodes have it, then its settings name it. */
public final class Deployment {
    private Deployment() {}

    /**
     * Stores archive and manifest on a majority of nodes.
     *
     * @param archive null: it is the one that the function has.
     * @return the settings with that code, to be given to the cell at once: nodes delete code that
     *     no function names.
     */
    public static FunctionSettings store(
            final CodeClient nodes,
            final FunctionSettings settings,
            final Manifest manifest,
            final Archive archive)
            throws IOException {
        if (!manifest.tenant().equals(settings.tenant())
                || archive != null && !archive.digest().equals(manifest.archive())) {
            throw new IllegalArgumentException("the manifest names another tenant or archive");
        }
        final String labels = labels(settings, Stream.of(manifest.runtime().label()));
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

    /** Settings that keep their code keep the label of its runtime, too. */
    public static FunctionSettings withRuntimeOf(
            final FunctionSettings former, final FunctionSettings settings) {
        final String labels = labels(settings, labelsOf(former).filter(Deployment::isOfRuntime));
        return settings.with(s -> s.labels = labels);
    }

    private static String labels(final FunctionSettings settings, final Stream<String> ofRuntime) {
        final String labels =
                Stream.concat(labelsOf(settings).filter(label -> !isOfRuntime(label)), ofRuntime)
                        .collect(Collectors.joining(","));
        if (!LabelText.isValid(labels)) {
            throw new BadCode("with that of its runtime, a function has " + LabelText.RULE);
        }
        return labels;
    }

    private static Stream<String> labelsOf(final FunctionSettings settings) {
        return Stream.of(settings.labels().split(",")).filter(label -> !label.isEmpty());
    }

    private static boolean isOfRuntime(final String label) {
        return Stream.of(FunctionRuntime.values())
                .map(FunctionRuntime::label)
                .anyMatch(label::equals);
    }
}
