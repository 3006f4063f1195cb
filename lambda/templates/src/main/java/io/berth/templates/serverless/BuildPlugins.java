package io.berth.templates.serverless;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.document.Node;
import io.berth.templates.BuildSettings;
import io.berth.templates.BuildStep;
import io.berth.templates.EsbuildFlags;
import io.berth.templates.document.StepSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the settings of the plugins whose builds Berth does itself. */
final class BuildPlugins {
    static final Pattern BUNDLER =
            Pattern.compile("webpack|esbuild|typescript|bundle$|rollup|parcel|-swc|-ncc");
    static final Pattern PYTHON =
            Pattern.compile("python-requirements|wsgi|package-python|python-individually");
    static final Pattern GO = Pattern.compile("-go(?:-plugin|-build)?$");

    /** The settings that esbuild itself takes. The others concern the plugin. */
    private static final Set<String> PASSED_ON =
            Set.of(
                    """
                    alias banner bundle charset conditions define drop dropLabels footer format
                    ignoreAnnotations inject jsx jsxFactory jsxFragment jsxImportSource keepNames
                    legalComments loader mainFields minify minifyIdentifiers minifySyntax
                    minifyWhitespace outExtension pure resolveExtensions sourceRoot sourcesContent
                    splitting supported target treeShaking tsconfig"""
                            .split("\\s+"));

    private static final String READ_HERE =
            "sourcemap|outputFileExtension|external|exclude|packages|platform|plugins|config|configFile";
    private static final String OF_THE_TOOL =
            "packager|packagePath|installExtraArgs|watch|.*[cC]oncurrency|nativeZip|keepOutputDirectory|output(Build|Work)Folder|disableIncremental|disposeContext|skipRebuild|metafile|logLevel|logLimit|color";

    private final Service service;
    private final Node custom;
    private List<String> handlerFiles;

    BuildPlugins(final Service service) {
        this.service = service;
        final Node written = service.root().node().get("custom");
        custom = written.isMap() ? written : Node.absent(written.position());
    }

    /** Returns whether Berth can do what a plugin that builds code would do. */
    static boolean canReplace(final String plugin) {
        return BUNDLER.matcher(plugin).find()
                || PYTHON.matcher(plugin).find()
                || GO.matcher(plugin).find();
    }

    /** Returns the settings that name JavaScript files, which only the framework can run. */
    List<Node> scriptsOfEsbuild() {
        final Node settings = esbuildSettings();
        return List.of("plugins", "config", "configFile").stream()
                .filter(settings::has)
                .map(settings::get)
                .toList();
    }

    /**
     * @param plugin what would build the function's code, or an empty text.
     * @param isAlone whether the function has a zip of its own.
     * @param ofPython the options of the Python plugin.
     */
    BuildSettings of(
            final ServiceFunction function,
            final String plugin,
            final boolean isAlone,
            final Map<String, String> ofPython) {
        final Map<String, String> options = new HashMap<>(ofPython);
        final Node app = settingsOf("wsgi").get(BuildSettings.WSGI_APP);
        if (app.isScalar()) {
            options.put(BuildSettings.WSGI_APP, app.text());
        }
        if (plugin.contains("typescript")) {
            options.put(BuildSettings.KEEP_MODULES, "");
        }
        final List<String> entries = isAlone ? List.of() : nodeHandlerFiles();
        return new BuildSettings(
                BUNDLER.matcher(plugin).find() ? BuildSettings.ESBUILD : plugin,
                function.id(),
                plugin.contains(BuildSettings.ESBUILD)
                        ? bundlingOf(esbuildSettings().toJson(), entries)
                        : new BuildSettings.Bundling(entries, List.of(), null, true),
                Map.copyOf(options));
    }

    /** Returns a plugin's map in {@code custom}, or an absent value. */
    Node settingsOf(final String plugin) {
        final Node written = custom.get(plugin);
        return written.isMap() && !service.findings().isUnknown(written)
                ? written
                : Node.absent(written.position());
    }

    /** Returns the project's own build step, or null. */
    BuildStep step() {
        final Findings findings = service.findings();
        // Other keys may be the values of variables, as anywhere in custom.
        return StepSettings.in(
                settingsOf(StepSettings.keyIn(custom).orElse("berth")),
                findings::needed,
                one -> findings.note(Node.absent(one.position()), one.subject(), one.reason()));
    }

    void reportUnusedOfEsbuild() {
        final Node settings = esbuildSettings();
        for (final String key : settings.isMap() ? settings.entries().keySet() : Set.<String>of()) {
            if (key.matches(OF_THE_TOOL)) {
                service.findings()
                        .note(
                                settings.get(key),
                                "esbuild's " + key,
                                "this only affects how the plugin runs");
            } else if (!PASSED_ON.contains(key) && !key.matches(READ_HERE)) {
                service.findings()
                        .refuse(
                                settings.get(key),
                                "esbuild's " + key,
                                "Berth does not apply this setting");
            }
        }
    }

    void reportUnusedOfWsgi() {
        settingsOf("wsgi")
                .entries()
                .forEach(
                        (key, value) -> {
                            if (key.matches("packRequirements|pythonBin|pipArgs")) {
                                service.findings()
                                        .note(
                                                value,
                                                "custom.wsgi." + key,
                                                "Berth installs the packages for its workers itself");
                            } else if (!key.equals(BuildSettings.WSGI_APP)) {
                                service.findings()
                                        .refuse(
                                                value,
                                                "custom.wsgi." + key,
                                                "Berth does not apply this setting");
                            }
                        });
    }

    private Node esbuildSettings() {
        final Node build = service.root().node().get("build");
        return build.has(BuildSettings.ESBUILD) && build.get(BuildSettings.ESBUILD).isMap()
                ? build.get(BuildSettings.ESBUILD)
                : custom.get(BuildSettings.ESBUILD);
    }

    /** Returns the files, without extensions, of the functions that share the service's zip. */
    private List<String> nodeHandlerFiles() {
        if (handlerFiles == null) {
            final JsonNode shared = service.provider().get("runtime").toJson();
            handlerFiles =
                    service.functions().node().entries().values().stream()
                            .filter(one -> one.has("handler") && one.get("handler").isScalar())
                            .filter(one -> !one.get("package").has("artifact"))
                            .filter(
                                    one ->
                                            (one.has("runtime")
                                                            ? one.get("runtime").toJson()
                                                            : shared)
                                                    .asText("nodejs")
                                                    .startsWith("nodejs"))
                            .map(one -> one.get("handler").text().replaceFirst("\\.[^./]*$", ""))
                            .distinct()
                            .sorted()
                            .toList();
        }
        return handlerFiles;
    }

    private static BuildSettings.Bundling bundlingOf(
            final JsonNode settings, final List<String> entries) {
        final List<String> flags = new ArrayList<>();
        settings.propertyStream()
                .filter(one -> PASSED_ON.contains(one.getKey()))
                .forEach(one -> flags.addAll(EsbuildFlags.of(one.getKey(), one.getValue())));
        final JsonNode maps = settings.path("sourcemap");
        flags.addAll(EsbuildFlags.of("sourcemap", maps.isObject() ? maps.path("type") : maps));
        if (settings.hasNonNull("outputFileExtension")) {
            flags.add("--out-extension:.js=" + settings.get("outputFileExtension").asText());
        }
        final List<String> external = textsOf(settings.path("external"));
        final List<String> excluded = textsOf(settings.path("exclude"));
        external.forEach(name -> flags.add("--external:" + name));
        excluded.stream()
                .filter(name -> !name.equals("*"))
                .forEach(name -> flags.add("--external:" + name));
        final boolean shipsAll =
                settings.path("packages").asText().equals("external")
                        || flags.contains("--bundle=false");
        return new BuildSettings.Bundling(
                entries,
                List.copyOf(flags),
                shipsAll
                        ? null
                        : external.stream()
                                .filter(name -> !excluded.contains(name) && !excluded.contains("*"))
                                .toList(),
                true);
    }

    private static List<String> textsOf(final JsonNode value) {
        return value.isTextual()
                ? List.of(value.asText())
                : value.valueStream().map(JsonNode::asText).toList();
    }
}
