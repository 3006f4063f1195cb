package io.berth.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs TypeScript's own compiler for a project whose decorators need the types at run time, as
 * those of NestJS and TypeORM do. With esbuild alone, such code would load and then fail its calls.
 */
final class DecoratorMetadata {
    private static final String CONFIGURATION = "tsconfig.json";

    private DecoratorMetadata() {}

    /** Returns whether the project's own configuration turns an option of the compiler on. */
    static boolean isOn(final String option, final NodeProject project) throws IOException {
        final Pattern setting = Pattern.compile("(?m)^[^/\\n]*\"" + option + "\"\\s*:\\s*true");
        return setting.matcher(SourceIndex.text(project.directory.resolve(CONFIGURATION))).find();
    }

    /**
     * Replaces each TypeScript file of the workspace with its JavaScript, for esbuild to run again.
     * It must have run before too, since it reports the errors of syntax that this passes over.
     */
    static void compile(final BuildWorkspace workspace, final NodeProject project)
            throws IOException {
        final String listed =
                SourceIndex.readManifest(project.directory)
                        .path("devDependencies")
                        .path("typescript")
                        .asText();
        final Path installed = project.directory.resolve(NodeProject.MODULES + "/typescript");
        final Path compiler =
                Files.isDirectory(installed)
                        ? installed
                        : NpmPackages.install(
                                workspace,
                                "typescript",
                                listed.matches("[~^]?\\d.*") ? listed : "5");
        final Path copy = workspace.copyOf(project.directory);
        final Path output = workspace.emptied("typescript");
        try {
            workspace.run(
                    copy,
                    Map.of(),
                    List.of(
                            workspace.tools.require("node", "install Node.js"),
                            compiler.resolve("bin/tsc").toString(),
                            "--noEmit",
                            "false",
                            "--noEmitOnError",
                            "false",
                            "--rootDir",
                            workspace.copyOf(copy.getRoot()).toString(),
                            "--outDir",
                            output.toString()));
        } catch (final BuildFailure failure) {
            // Types are missing without the development dependencies, which does not stop it.
            if (FileListing.of(output, any -> false).isEmpty()) {
                throw failure;
            }
        }
        for (final Path source : workspace.inputs()) {
            final Path compiled =
                    output.resolve(
                            source.getRoot()
                                    .relativize(source)
                                    .toString()
                                    .replaceFirst("\\.ts$", ".js"));
            if (source.toString().endsWith(".ts") && Files.exists(compiled)) {
                Files.copy(compiled, workspace.copyOf(source), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
