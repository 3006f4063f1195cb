package io.berth.templates.serverless;

import io.berth.document.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Says what it means that each plugin is not run. */
final class Plugins {
    /** The directory to which {@code serverless package} writes. */
    static final String OUTPUT = ".serverless";

    private static final Pattern EMULATOR = Pattern.compile("offline|localstack|-local$|simulate");
    private static final Pattern HARMLESS =
            Pattern.compile(
                    "prune|warmup|jest|mocha|documentation|-iam-roles|deployment-bucket|log-retention|split-stacks|tracing$|stack-output|export-env|export-outputs|resource-tagging");
    private static final Pattern OTHER_BUILDER =
            Pattern.compile(
                    "-rust|-go(?:-plugin|-build)?$|-rack$|ruby-layer|ruby-package|-dotnet|-haskell");
    private static final Pattern SHRINKER =
            Pattern.compile("optimize|jetpack|include-dependencies|common-excludes");
    private static final Pattern GUARD =
            Pattern.compile("auth|waf|cognito|api-?key|whitelist|allowlist|mtls");

    private final Service service;
    private final boolean rebuilds;
    private final BuildPlugins builds;
    private final List<String> localPaths;

    /** Whether the bundler that version 4 has built in is turned on. */
    private final boolean usesEsbuild;

    private final List<String> names = new ArrayList<>();

    Plugins(final Service service, final boolean rebuilds) {
        this.rebuilds = rebuilds;
        this.service = service;
        builds = new BuildPlugins(service);
        final Section root = service.root();
        final Node build = root.needed("build");
        usesEsbuild =
                build.isScalar()
                        ? build.text().equals("esbuild")
                        : Nodes.isOn(root.section("build").needed("esbuild"));
        if (usesEsbuild) {
            // Reading the section marks its keys as understood.
            final Section settings = root.settings("build").settings("esbuild");
            settings.keys().forEach(settings::get);
            reportScripts();
        }
        final boolean isMap = root.needed("plugins").isMap();
        localPaths = isMap ? root.section("plugins").texts("localPath") : List.of();
        for (final Node item :
                Nodes.oneOrMany(
                        isMap
                                ? root.section("plugins").needed("modules")
                                : root.needed("plugins"))) {
            final Node plugin = service.findings().needed(item);
            if (!plugin.isAbsent()) {
                report(plugin, plugin.text().strip());
            }
        }
    }

    private void report(final Node plugin, final String name) {
        final String subject = "plugin " + name;
        final String notRun = "Berth runs no plugins; ";
        final Findings findings = service.findings();
        if (EMULATOR.matcher(name).find()
                || HARMLESS.matcher(name).find() && !GUARD.matcher(name).find()) {
            findings.note(
                    plugin, subject, notRun + "the deployed application does not need this one");
            return;
        }
        names.add(name);
        if (GUARD.matcher(name).find()) {
            findings.omit(
                    plugin,
                    subject,
                    notRun + "this one may protect routes, so all are closed until you remove it");
        } else if (BuildPlugins.canReplace(name)) {
            reportReplacement(plugin, subject, name);
        } else if (OTHER_BUILDER.matcher(name).find()) {
            reportBuilder(plugin, subject, notRun + "this one builds the code");
        } else if (SHRINKER.matcher(name).find()) {
            findings.note(plugin, subject, notRun + "this one makes the package smaller");
        } else if (name.contains("dotenv")) {
            findings.refuse(
                    plugin,
                    subject,
                    notRun
                            + "this one copies .env files to each function, so set 'useDotenv: true' and list the variables in provider.environment");
        } else if (name.contains("domain-manager")) {
            findings.omit(plugin, subject, notRun + "add the custom host with 'berth routes'");
        } else {
            findings.refuse(
                    plugin, subject, notRun + "whatever this one adds or changes is missing");
        }
    }

    private void reportReplacement(final Node plugin, final String subject, final String name) {
        final boolean isBundler = BuildPlugins.BUNDLER.matcher(name).find();
        if (name.contains("webpack") && !hasOutput() && !hasArtifact()) {
            service.findings()
                    .refuse(
                            plugin,
                            subject,
                            "Berth compiles the code with esbuild instead, without webpack's settings, so run 'serverless package' first and add --no-build");
            return;
        }
        service.findings()
                .note(
                        plugin,
                        subject,
                        isBundler && !name.contains("esbuild")
                                ? "Berth compiles the code with esbuild instead, without this plugin's settings; --no-build deploys the result of 'serverless package'"
                                : "Berth builds the code itself");
        if (name.contains("esbuild")) {
            reportScripts();
        } else if (name.contains("wsgi")) {
            builds.reportUnusedOfWsgi();
        }
    }

    private void reportScripts() {
        builds.reportUnusedOfEsbuild();
        for (final Node script : builds.scriptsOfEsbuild()) {
            reportBuilder(
                    script, "esbuild's settings in JavaScript", "only the framework runs them");
        }
    }

    BuildPlugins builds() {
        return builds;
    }

    private void reportBuilder(final Node node, final String subject, final String reason) {
        if (hasArtifact()) {
            service.findings()
                    .note(node, subject, reason + ", so package.artifact must be its result");
        } else if (hasOutput()) {
            service.findings()
                    .note(node, subject, reason + ", so its result in " + OUTPUT + " is deployed");
        } else {
            service.findings()
                    .refuse(
                            node,
                            subject,
                            reason + ", so run 'serverless package' first and add --no-build");
        }
    }

    private boolean hasArtifact() {
        return service.root().node().get("package").has("artifact");
    }

    private boolean hasOutput() {
        final String[] names =
                service.root().position().file().resolveSibling(OUTPUT).toFile().list();
        return !rebuilds
                && names != null
                && Stream.of(names).anyMatch(name -> name.endsWith(".zip"));
    }

    /** Returns the patterns for the files of local plugins. */
    List<String> localPaths() {
        return localPaths;
    }

    boolean has(final String part) {
        return names.stream().anyMatch(name -> name.contains(part));
    }

    /** Returns a plugin that may protect routes. */
    Optional<String> guard() {
        return names.stream().filter(name -> GUARD.matcher(name).find()).findFirst();
    }

    /** Returns what would build a function's code, or an empty text. */
    String builderOf(final ServiceFunction function) {
        final String runtime =
                service.findings().needed(function.setting("runtime")).text("nodejs");
        final boolean isNode = runtime.startsWith("nodejs");

        if (isNode && usesEsbuild) {
            return "esbuild";
        }
        final Pattern kind =
                isNode
                        ? BuildPlugins.BUNDLER
                        : runtime.startsWith("python") ? BuildPlugins.PYTHON : OTHER_BUILDER;
        return names.stream().filter(name -> kind.matcher(name).find()).findFirst().orElse("");
    }
}
