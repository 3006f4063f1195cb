package io.berth.code;

import io.berth.client.FunctionSettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.LabelText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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
        final String own = ownLabels(settings.labels());
        final String labels = (own.isEmpty() ? "" : own + ',') + manifest.runtime().label();
        if (!LabelText.isValid(labels)) {
            throw new BadCode("with that of its runtime, a function has " + LabelText.RULE);
        }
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

    /** The labels of a function without that of a runtime. */
    public static String ownLabels(final String labels) {
        final List<String> own = new ArrayList<>(List.of(labels.split(",")));
        for (final FunctionRuntime runtime : FunctionRuntime.values()) {
            own.remove(runtime.label());
        }
        return String.join(",", own);
    }
}
