package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import io.berth.templates.BuildSettings;
import io.berth.templates.CodeSpec;
import io.berth.templates.SourceTimes;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides which files belong to each function and layer. */
final class Packaging {
    private static final List<String> NEVER_PACKED =
            List.of(
                    ".git/**",
                    ".gitignore",
                    ".DS_Store",
                    "npm-debug.log",
                    "yarn-*.log",
                    ".serverless/**",
                    ".serverless_plugins/**");

    private final Service service;
    private final Section shared;
    private final Plugins plugins;
    private final PythonPlugin python;
    private final boolean rebuilds;
    private final Path root;
    private final boolean usesDotenv;
    private final List<String> excluded = new ArrayList<>(NEVER_PACKED);
    private final List<String> layerFiles = new ArrayList<>();

    Packaging(
            final Service service,
            final Plugins plugins,
            final PythonPlugin python,
            final boolean usesDotenv,
            final boolean rebuilds) {
        this.python = python;
        this.rebuilds = rebuilds;
        this.service = service;
        this.plugins = plugins;
        shared = service.root().section("package");
        root = pathOf(Node.text(shared.position(), "."));
        excluded.add(service.root().position().file().getFileName().toString());
        excluded.addAll(plugins.localPaths());
        excluded.addAll(patternsOf(shared, "exclude", root));
        this.usesDotenv = usesDotenv;
    }

    /** Returns a layer's code. Functions that are packed afterwards leave its directory out. */
    CodeSpec ofLayer(final Section layer) {
        final Section own = layer.section("package");
        final Node path = layer.needed("path");
        if (path.isScalar()) {
            layerFiles.add(path.text() + "/**");
        }
        if (!own.get("artifact").isAbsent()) {
            return artifact(own.get("artifact"));
        }
        if (layer.get("path").isAbsent()) {
            throw path.mustBe("the directory of the layer's files");
        }
        return directory(Nodes.or(path, "."), own, List.of(), BuildSettings.INFERRED);
    }

    /** Returns the settings of the layer that the Python plugin makes, if a function uses it. */
    Optional<Node> pythonLayer() {
        return python.layer();
    }

    /** Returns the code of that layer, which has only packages. */
    CodeSpec ofPythonLayer(final Position position) {
        return new CodeSpec.Local(
                position,
                root,
                new CodeSpec.Rules(List.of("**"), List.of(), null),
                new BuildSettings(
                        "", "", BuildSettings.Bundling.OWN_CODE, python.optionsOf(null, root)));
    }

    CodeSpec ofFunction(final ServiceFunction function) {
        final Section own = function.section().section("package");
        final boolean isIndividual = own.needed("individually").bool(false);
        final boolean areAllIndividual = shared.needed("individually").bool(false);
        final Node artifact =
                Nodes.or(own.get("artifact"), isIndividual ? null : shared.get("artifact"));
        final boolean hasOwnPatterns = artifact.isAbsent() && (isIndividual || areAllIndividual);
        if (!hasOwnPatterns) {
            for (final String key : List.of("patterns", "include", "exclude")) {
                own.note(
                        key,
                        "as in the framework, this applies only with 'individually: true' and without an artifact");
            }
        }
        if (!artifact.isAbsent()) {
            return artifact(artifact);
        }
        final Node here = Node.text(function.section().position(), ".");
        final String plugin = plugins.builderOf(function);
        final Node module = python.moduleOf(function, hasOwnPatterns);
        final Path built =
                pathOf(
                        Node.text(
                                here.position(),
                                Plugins.OUTPUT
                                        + '/'
                                        + (hasOwnPatterns ? function.key() : service.name())
                                        + ".zip"));
        if (!plugin.isEmpty()
                && module.isAbsent()
                && Files.isRegularFile(built)
                && keeps(built, plugin, here)) {
            service.findings()
                    .note(
                            here,
                            "the sources of " + function.key(),
                            "the code is " + built + ", because of --no-build");
            return new CodeSpec.Local(here.position(), built, null, BuildSettings.NONE);
        }
        final Path top = module.isAbsent() ? root : pathOf(module);
        final BuildSettings build =
                plugins.builds()
                        .of(function, plugin, hasOwnPatterns, python.optionsOf(function, top));
        final CodeSpec.Local whole =
                directory(here, hasOwnPatterns ? own : null, layerFiles, build);
        return top.equals(root) ? whole : within(whole, top);
    }

    /**
     * Returns whether the framework's zip is deployed, and refuses a doubtful one that Berth cannot
     * replace. File times can show that it is outdated, but not that it is current.
     */
    private boolean keeps(final Path zip, final String plugin, final Node function) {
        // Plugins delete their temporary files after they have written the zip, but before this
        // file.
        final Path state = zip.resolveSibling("serverless-state.json");
        final boolean isKept =
                !rebuilds && !SourceTimes.isOutdated(Files.exists(state) ? state : zip, root);
        if (!isKept && !BuildPlugins.canReplace(plugin)) {
            throw function.error(
                    "%s may be older than the sources, and Berth cannot run %s: run 'serverless package' and add --no-build, or name the zip as package.artifact"
                            .formatted(zip, plugin));
        }
        return isKept;
    }

    /** The Python plugin applies the patterns to the whole service, and then keeps one module. */
    private CodeSpec within(final CodeSpec.Local whole, final Path top) {
        final Path module =
                root.toAbsolutePath().normalize().relativize(top.toAbsolutePath().normalize());
        final CodeSpec.Rules rules =
                new CodeSpec.Rules(
                        PythonPlugin.within(module, whole.rules().excludes()),
                        PythonPlugin.within(module, whole.rules().patterns()),
                        null);
        return new CodeSpec.Local(whole.position(), top, rules, whole.build());
    }

    /** Reports the service's patterns if an artifact has replaced them everywhere. */
    void finish() {
        shared.get("individually");
        for (final String key :
                List.of("artifact", "patterns", "include", "excludeDevDependencies")) {
            shared.noteIfUnread(key, "no function or layer is packed with this setting");
        }
    }

    private CodeSpec artifact(final Node written) {
        Node path = service.findings().needed(written);
        if (path.text("").matches("(?s)(?:s3|https?)://.*")) {
            throw path.error("Berth cannot download an artifact: give the path of a local copy");
        }
        return new CodeSpec.Local(
                written.position(), pathOf(Nodes.or(path, ".")), null, BuildSettings.INFERRED);
    }

    /** The last match decides, so the order is the framework's: exclusions, then inclusions. */
    private CodeSpec.Local directory(
            final Node path,
            final Section own,
            final List<String> alsoExcluded,
            final BuildSettings build) {
        final List<String> exclusions = new ArrayList<>(excluded);
        exclusions.addAll(alsoExcluded);
        if (usesDotenv) {
            exclusions.add(".env*");
        }
        final Path directory = pathOf(path);
        if (own != null) {
            exclusions.addAll(patternsOf(own, "exclude", directory));
        }
        final List<String> patterns = new ArrayList<>();
        for (final Section section : own == null ? List.of(shared) : List.of(shared, own)) {
            patterns.addAll(patternsOf(section, "include", directory));
            patterns.addAll(patternsOf(section, "patterns", directory));
        }
        // The framework drops a repeated pattern, although it could change the result.
        final CodeSpec.Rules rules =
                new CodeSpec.Rules(
                        exclusions.stream().distinct().toList(),
                        patterns.stream().distinct().toList(),
                        shared.needed("excludeDevDependencies").bool(true) ? root : null);
        return new CodeSpec.Local(path.position(), directory, rules, build);
    }

    /**
     * Returns a list of patterns, and reports those that name a file or directory but do not select
     * it.
     */
    private List<String> patternsOf(final Section section, final String key, final Path directory) {
        final List<String> patterns = section.texts(key);
        for (final String pattern : patterns) {
            final String sign = pattern.startsWith("!") ? "!" : "";
            final String name = pattern.replaceFirst("^!?/*", "").replaceFirst("/(\\*\\*)?$", "");
            final File named = new File(directory.toFile(), name);
            final String remedy = sign + name + (named.isDirectory() ? "/**" : "");
            final boolean skipsDirectory = !key.equals("exclude") && pattern.equals('!' + name);
            if (!name.isEmpty()
                    && named.exists()
                    && !pattern.startsWith(remedy)
                    && !skipsDirectory) {
                service.findings()
                        .note(
                                section.get(key),
                                "the pattern '" + pattern + "'",
                                "as in the framework, it matches no file: write '" + remedy + "'");
            }
        }
        return patterns;
    }

    private Path pathOf(final Node written) {
        final Path path = Service.pathOf(service.root().node(), written);
        return path.toString().isEmpty() ? Path.of(".") : path;
    }
}
