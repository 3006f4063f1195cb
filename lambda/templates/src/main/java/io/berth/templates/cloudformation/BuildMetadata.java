package io.berth.templates.cloudformation;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.templates.BuildSettings;
import io.berth.templates.EsbuildFlags;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads what a resource's {@code Metadata} tells {@code sam build}. */
final class BuildMetadata {
    private static final String SOURCE_MAPS = "--enable-source-maps";
    private static final String NODE_OPTIONS = "NODE_OPTIONS";

    private BuildMetadata() {}

    static BuildSettings of(final Resource resource) {
        final Property metadata = resource.entry().get("Metadata");
        if (isBuilt(metadata)) {
            return BuildSettings.NONE;
        }
        final String method = metadata.get("BuildMethod").text("").strip();
        final Property properties = metadata.get("BuildProperties");
        final Map<String, String> options = new HashMap<>();
        for (final String key : BuildSettings.PATHS) {
            if (metadata.has(key)) {
                options.put(key, TemplateFiles.pathOf(metadata.get(key).use().node()).toString());
            }
        }
        if (properties.get(BuildSettings.NPM_CI).bool(false)) {
            options.put(BuildSettings.NPM_CI, "true");
        }
        return new BuildSettings(
                method,
                resource.id(),
                method.equals(BuildSettings.ESBUILD)
                        ? bundlingOf(properties)
                        : BuildSettings.Bundling.OWN_CODE,
                Map.copyOf(options));
    }

    /** Adds the option with which {@code sam build} makes Node use the source maps. */
    static Map<String, String> withSourceMaps(
            final Resource function, final Map<String, String> variables) {
        final String given = variables.getOrDefault(NODE_OPTIONS, "");
        if (given.contains(SOURCE_MAPS)
                || given.contains("{{")
                || !of(function).bundling().flags().contains("--sourcemap")) {
            return variables;
        }
        final Map<String, String> extended = new LinkedHashMap<>(variables);
        extended.put(NODE_OPTIONS, (given + ' ' + SOURCE_MAPS).strip());
        return extended;
    }

    /**
     * {@code sam build} keeps the method in its output, where it adds {@code SamResourceId}. A
     * template that {@code sam package} has written has that too.
     */
    private static boolean isBuilt(final Property metadata) {
        return metadata.has("SamResourceId") || metadata.get("SkipBuild").bool(false);
    }

    private static BuildSettings.Bundling bundlingOf(final Property properties) {
        final List<String> flags = new ArrayList<>();
        Map.of("Target", "--target=es2020", "Format", "--format=cjs", "Minify", "--minify")
                .entrySet()
                .stream()
                .filter(byDefault -> !properties.has(byDefault.getKey()))
                .map(Map.Entry::getValue)
                .sorted()
                .forEach(flags::add);
        for (final Property setting : properties.entries()) {
            if (!setting.key().matches("EntryPoints|Bundle|" + BuildSettings.NPM_CI)) {
                final JsonNode value = setting.use().node().toJson();
                flags.addAll(EsbuildFlags.of(setting.key(), value));
            }
        }
        return new BuildSettings.Bundling(
                properties.get("EntryPoints").texts(), List.copyOf(flags), List.of(), false);
    }
}
