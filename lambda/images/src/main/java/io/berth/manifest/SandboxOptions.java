package io.berth.manifest;

import static io.berth.code.StoredDocument.layerField;

import io.berth.code.BadCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The settings of a function that determine its sandbox, apart from code and environment.
 *
 * @param runtimeName Lambda's name with a version, such as {@code python3.12}, or empty for any.
 * @param architecture {@code x86_64}, {@code arm64}, or empty for any.
 * @param tmpMb the size of {@code /tmp}.
 * @param layers the layers, of which a later one overrides the files of an earlier one.
 */
public record SandboxOptions(
        String runtimeName,
        String architecture,
        int tmpMb,
        LogSettings logging,
        List<Layer> layers) {
    /** Lambda's default for {@code EphemeralStorage}. */
    public static final int DEFAULT_TMP_MB = 512;

    /** The options of newly deployed code. */
    public static final SandboxOptions DEFAULTS =
            new SandboxOptions("", "", DEFAULT_TMP_MB, LogSettings.TEXT, List.of());

    /** A mutable copy, for {@link #with}. */
    public static final class Draft {

        public String runtimeName;
        public String architecture;
        public int tmpMb;
        public LogSettings logging;
        public List<Layer> layers;
    }

    /**
     * @throws BadCode if a field is invalid.
     */
    public SandboxOptions {
        layers = List.copyOf(layers);
        if (layers.size() > Layer.MAX_PER_FUNCTION) {
            throw new BadCode("a function has at most " + Layer.MAX_PER_FUNCTION + " layers");
        }
        if (tmpMb < DEFAULT_TMP_MB || tmpMb > 10_240) {
            throw new BadCode("ephemeral storage must be 512 to 10240 MB, not " + tmpMb);
        }
    }

    /** Returns a copy with the given changes. */
    public SandboxOptions with(final Consumer<Draft> change) {
        final Draft draft = new Draft();

        draft.runtimeName = runtimeName;
        draft.architecture = architecture;
        draft.tmpMb = tmpMb;
        draft.logging = logging;
        draft.layers = layers;
        change.accept(draft);
        return new SandboxOptions(
                draft.runtimeName, draft.architecture, draft.tmpMb, draft.logging, draft.layers);
    }

    /**
     * Returns the manifest fields that differ from {@link #DEFAULTS}, so that a new option changes
     * no digest.
     */
    Map<String, String> toFields() {
        final Map<String, String> fields = allFields();
        fields.entrySet().removeAll(DEFAULTS.allFields().entrySet());
        return fields;
    }

    private Map<String, String> allFields() {
        final Map<String, String> fields = new LinkedHashMap<>();

        fields.put("runtimeName", runtimeName);
        fields.put("architecture", architecture);
        fields.put("tmpMb", Integer.toString(tmpMb));
        fields.put("logging.json", Boolean.toString(logging.isJson()));
        fields.put("logging.applicationLevel", logging.applicationLevel());
        fields.put("logging.systemLevel", logging.systemLevel());
        fields.put("logging.group", logging.group());
        for (int i = 0; i < layers.size(); i++) {
            final Layer layer = layers.get(i);
            fields.put(layerField(i, "name"), layer.name());
            fields.put(layerField(i, "version"), Long.toString(layer.version()));
            fields.put(layerField(i, "archive"), layer.archive());
            fields.put(layerField(i, "archiveBytes"), Long.toString(layer.archiveBytes()));
            fields.put(layerField(i, "unpackedBytes"), Long.toString(layer.unpackedBytes()));
        }
        return fields;
    }

    /** Reads the output of {@link #toFields}. */
    static SandboxOptions of(final Map<String, String> stored) {
        final Map<String, String> fields = DEFAULTS.allFields();
        fields.putAll(stored);
        final List<Layer> layers = new ArrayList<>();
        for (int i = 0; fields.containsKey(layerField(i, "name")); i++) {
            layers.add(
                    new Layer(
                            fields.get(layerField(i, "name")),
                            Long.parseLong(fields.get(layerField(i, "version"))),
                            fields.get(layerField(i, "archive")),
                            Long.parseLong(fields.get(layerField(i, "archiveBytes"))),
                            Long.parseLong(fields.get(layerField(i, "unpackedBytes")))));
        }
        return new SandboxOptions(
                fields.get("runtimeName"),
                fields.get("architecture"),
                Integer.parseInt(fields.get("tmpMb")),
                new LogSettings(
                        Boolean.parseBoolean(fields.get("logging.json")),
                        fields.get("logging.applicationLevel"),
                        fields.get("logging.systemLevel"),
                        fields.get("logging.group")),
                layers);
    }
}
