package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.templates.BuildSettings;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of {@code serverless-python-requirements}. Each is applied or reported. */
final class PythonPlugin {
    static final String LAYER_KEY = "pythonRequirements";
    private static final String LAYER_ID = "PythonRequirementsLambdaLayer";
    private static final String APPLIED =
            "fileName|layer|vendor|usePoetry|usePipenv|poetry(With|Without|Only)Groups";
    private static final String HOW_PIP_RUNS =
            "docker.*|pythonBin|use(Static|Download)Cache|cacheLocation|staticCacheMaxVersions|invalidateCaches|cleanupZipHelper";
    private static final String SHRINKING = "slim.*|strip|zip|noDeploy";

    private final Service service;
    private final boolean isListed;
    private final Node settings;
    private final boolean hasLayer;

    /** A parameter with the layer's name replaces the layer. */
    PythonPlugin(final Service service, final Plugins plugins, final Set<String> parameters) {
        this.service = service;
        isListed = plugins.has("python-requirements");
        settings = plugins.builds().settingsOf(LAYER_KEY);
        final Stream<Node> users =
                Stream.concat(
                        Stream.of(service.provider().node()),
                        service.functions().node().entries().values().stream());
        hasLayer =
                isListed
                        && isOn(settings.get("layer"), false)
                        && !parameters.contains(LAYER_ID)
                        && !service.root().node().get("layers").has(LAYER_KEY)
                        && users.anyMatch(PythonPlugin::namesLayer);
        if (isListed) {
            settings.entries().forEach(this::report);
        }
    }

    private static boolean isOn(final Node value, final boolean ifAbsent) {
        return value.isAbsent()
                ? ifAbsent
                : !value.isScalar() || !value.text().matches("(?i)false|no|off|");
    }

    private static boolean namesLayer(final Node owner) {
        return owner.has("layers") && owner.get("layers").toString().contains('"' + LAYER_ID + '"');
    }

    private void report(final String key, final Node value) {
        final String subject = "custom." + LAYER_KEY + '.' + key;
        final Findings findings = service.findings();
        if (!isOn(value, false) || value.isList() && value.items().isEmpty()) {
            return;
        }
        if (key.matches("dockerExtraFiles|dockerFile|dockerImage")) {
            findings.refuse(
                    value,
                    subject,
                    "Berth installs wheels without a container, so whatever the image adds is missing");
        } else if (key.matches(HOW_PIP_RUNS)) {
            findings.note(value, subject, "Berth installs the packages for its workers itself");
        } else if (key.matches(SHRINKING)) {
            findings.note(value, subject, "Berth deploys all packages whole");
        } else if (key.equals("pipCmdExtraArgs")) {
            findings.refuse(
                    value,
                    subject,
                    "Berth does not pass these on: put options such as an index in the requirements file");
        } else if (key.equals("layer") && !hasLayer) {
            findings.note(value, subject, "no function gets this layer, so each has the packages");
        } else if (!key.matches(APPLIED)) {
            findings.refuse(value, subject, "Berth does not apply this setting");
        }
    }

    /** Returns the settings of the layer with the packages, if a function uses it. */
    Optional<Node> layer() {
        final Node own = settings.get("layer");
        final Node usual =
                Nodes.map(
                        own.position(),
                        "name",
                        service.name() + '-' + service.stage() + "-python-requirements",
                        "compatibleRuntimes",
                        List.of(runtime()));
        return hasLayer
                ? Optional.of(own.isMap() ? Nodes.merged(usual, own) : usual)
                : Optional.empty();
    }

    private String runtime() {
        return Stream.concat(
                        Stream.of(service.provider().node()),
                        service.functions().node().entries().values().stream())
                .filter(one -> one.has("runtime"))
                .map(one -> one.get("runtime").toJson().asText())
                .filter(name -> name.startsWith("python"))
                .findFirst()
                .orElse("python3.12");
    }

    /** Returns the directory that becomes the top of the function's zip, or an absent value. */
    Node moduleOf(final ServiceFunction function, final boolean isAlone) {
        final Section section = function.section();
        if (isListed && !isAlone) {
            section.note("module", "as in the plugin, this applies only with 'individually: true'");
        }
        return isListed && isAlone ? section.needed("module") : Node.absent(section.position());
    }

    /** Returns the patterns that can match within a module, as seen from there. */
    static List<String> within(final Path module, final List<String> patterns) {
        final List<String> moved = new ArrayList<>();
        for (final String pattern : patterns) {
            String rest = pattern.replaceFirst("^!?(\\./)?", "");
            for (final Path name : module) {
                if (rest != null && !rest.startsWith("**")) {
                    final String[] parts = rest.split("/", 2);
                    rest = parts.length == 2 && matches(parts[0], name) ? parts[1] : null;
                }
            }
            if (rest != null && !rest.isEmpty()) {
                moved.add((pattern.startsWith("!") ? "!" : "") + rest);
            }
        }
        return moved;
    }

    private static boolean matches(final String glob, final Path name) {
        try {
            return FileSystems.getDefault().getPathMatcher("glob:" + glob).matches(name);
        } catch (final IllegalArgumentException malformed) {
            return false;
        }
    }

    /**
     * Returns the options of a build of {@code directory}. {@code function} is null for the layer.
     */
    Map<String, String> optionsOf(final ServiceFunction function, final Path directory) {
        final Map<String, String> options = new HashMap<>();
        if (settings.get("fileName").isScalar()) {
            options.put(BuildSettings.REQUIREMENTS, settings.get("fileName").text());
        }
        if (!isListed) {
            return options;
        }
        if (function != null
                && hasLayer
                && namesLayer(
                        function.section().node().has("layers")
                                ? function.section().node()
                                : service.provider().node())) {
            return Map.of(BuildSettings.NO_PACKAGES, "");
        }
        options.put(
                BuildSettings.EXPORTERS,
                (isOn(settings.get("usePoetry"), true) ? "poetry " : "")
                        + (isOn(settings.get("usePipenv"), true) ? "pipenv" : ""));
        options.put(
                BuildSettings.POETRY_GROUPS,
                groups("with", "poetryWithGroups")
                        + groups("without", "poetryWithoutGroups")
                        + groups("only", "poetryOnlyGroups"));
        options.put(
                BuildSettings.VENDORS,
                Stream.of(
                                settings.get("vendor"),
                                function == null ? null : function.section().get("vendor"))
                        .filter(one -> one != null && isOn(one, false))
                        .flatMap(one -> vendor(one, directory))
                        .collect(Collectors.joining("\n")));
        return options;
    }

    /** The names become part of a command, so they must be plain words. */
    private String groups(final String option, final String key) {
        final List<String> names = new ArrayList<>();
        for (final Node item : Nodes.oneOrMany(settings.get(key))) {
            if (item.isScalar() && item.text().matches("[\\w.,-]+")) {
                names.add(item.text());
            } else {
                service.findings()
                        .refuse(
                                item,
                                "an item of " + key,
                                "it is no name of a group: use only letters, digits and . _ -");
            }
        }
        return names.isEmpty() ? "" : " --" + option + '=' + String.join(",", names);
    }

    private Stream<String> vendor(final Node written, final Path directory) {
        final Path path =
                written.isScalar()
                        ? Service.pathOf(service.root().node(), written).toAbsolutePath()
                        : null;
        if (path == null || !Files.isDirectory(path)) {
            service.findings().refuse(written, "vendor", "it is no directory: correct the path");
            return Stream.empty();
        }
        return Stream.of(
                "./" + directory.toAbsolutePath().normalize().relativize(path.normalize()));
    }
}
