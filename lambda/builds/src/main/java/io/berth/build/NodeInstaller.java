package io.berth.build;

import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs npm, pnpm or Yarn for the workers' platform. pnpm and Yarn also install this machine's
 * packages, which {@link PackageTree} leaves out.
 */
final class NodeInstaller {
    static final String OF_NEWER_YARN = "__metadata:";
    private static final String YARN_SETTINGS = ".yarnrc.yml";
    private static final Pattern SKIPPED_SCRIPTS =
            Pattern.compile(
                    "(?i)ignored build scripts|install scripts? blocked|ignored scripts due to flag|lists build scripts, but");

    private final BuildWorkspace workspace;
    private final String manager;
    private final BuildRequest request;
    private final NodePlatform platform;

    NodeInstaller(
            final BuildWorkspace workspace, final String manager, final BuildRequest request) {
        this.workspace = workspace;
        this.manager = manager;
        this.request = request;
        platform = NodePlatform.of(request.architecture());
    }

    /**
     * @param top the copy of the directory with the lock file.
     * @param isWhole whether {@code devDependencies} are needed too.
     */
    void install(final Path top, final List<String> dependencies, final boolean isWhole)
            throws IOException {
        final List<String> arguments = new ArrayList<>(argumentsFor(top, isWhole));
        try {
            run(top, arguments);
        } catch (final BuildFailure failure) {
            if (!failure.output().contains("--legacy-peer-deps")) {
                throw failure;
            }
            workspace.tools.say(
                    "the peer dependencies conflict, so npm installs with --legacy-peer-deps");
            arguments.add("--legacy-peer-deps");
            run(top, arguments);
        }
        // npm only links a package that a path names, and leaves its own packages to its owner.
        for (final String name : manager.equals("npm") ? dependencies : List.<String>of()) {
            final Path link = top.resolve(NodeProject.MODULES).resolve(name);
            if (Files.isSymbolicLink(link)
                    && Files.exists(link)
                    && !link.toRealPath().startsWith(top)
                    && !NodeProject.namesIn(SourceIndex.readManifest(link), "dependencies")
                            .isEmpty()) {
                run(
                        link.toRealPath(),
                        Stream.concat(arguments.stream(), Stream.of("--no-save")).toList());
            }
        }
    }

    private List<String> argumentsFor(final Path top, final boolean isWhole) throws IOException {
        if (manager.equals("npm")) {
            final boolean isStrict =
                    request.settings().options().containsKey(BuildSettings.NPM_CI)
                            && Files.exists(top.resolve(NpmLock.FILE));
            return List.of(
                    isStrict ? "ci" : "install",
                    isWhole ? "--include=dev" : "--omit=dev",
                    "--prefer-offline",
                    "--no-audit",
                    "--no-fund");
        }
        if (manager.equals("pnpm")) {
            final List<String> arguments =
                    new ArrayList<>(List.of("install", "--prod=" + !isWhole, "--prefer-offline"));
            // Unlike --os, this form is no error for versions before 10.14.
            for (final Map.Entry<String, String> field : platform.fields().entrySet()) {
                arguments.add("--config." + field.getKey() + "=current");
                arguments.add("--config." + field.getKey() + '=' + field.getValue());
            }
            return arguments;
        }
        if (!SourceIndex.text(top.resolve("yarn.lock")).contains(OF_NEWER_YARN)
                && !Files.exists(top.resolve(YARN_SETTINGS))) {
            return List.of(
                    "install",
                    "--production=" + !isWhole,
                    "--prefer-offline",
                    "--non-interactive",
                    "--ignore-platform");
        }
        // Yarn 2 and newer also read the settings in the directories above a project.
        final List<String> settings = new ArrayList<>(List.of("supportedArchitectures:"));
        platform.fields()
                .forEach((key, value) -> settings.add("  " + key + ": [current, " + value + ']'));
        Files.write(workspace.own(YARN_SETTINGS), settings);
        return List.of("install");
    }

    void run(final Path directory, final List<String> arguments) throws IOException {
        final List<String> command = new ArrayList<>(List.of(workspace.tools.require(manager, "")));
        command.addAll(arguments);
        final String warning =
                manager + " has skipped install scripts, so a package may lack its binary: ";
        workspace
                .run(directory, variables(), command)
                .lines()
                .filter(SKIPPED_SCRIPTS.asPredicate())
                .limit(1)
                .forEach(
                        line ->
                                workspace.warnings.add(
                                        warning + line.replaceAll("[^ -~]", "").strip()));
    }

    private Map<String, String> variables() {
        final Map<String, String> variables = new HashMap<>(NpmPackages.variables(workspace.tools));
        platform.fields().forEach((field, value) -> variables.put("npm_config_" + field, value));
        variables.putAll(Map.of("YARN_NODE_LINKER", "node-modules", "HUSKY", "0"));
        if (!platform.isOwn() && !request.architecture().equals(Builder.ownArchitecture())) {
            // Install scripts that download a binary read this. npm itself warns of it.
            variables.put("npm_config_arch", platform.processor());
        }
        return variables;
    }
}
