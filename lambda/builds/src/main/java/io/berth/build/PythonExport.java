package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A project whose lock Poetry or Pipenv exports as a list of requirements.
 *
 * @param listed the packages of the manifest, which only tell what the unbuilt files lack.
 * @param line the line of the shell that writes {@link #LIST}.
 */
record PythonExport(String tool, Path lock, Requirements listed, String line) {
    static final String LIST = "berth-exported.txt";

    /**
     * Only the plugin of the Serverless Framework prefers a lock if the project {@code hasList}.
     */
    static Optional<PythonExport> in(
            final Path directory, final boolean hasList, final BuildSettings settings)
            throws IOException {
        final String tools =
                settings.option(BuildSettings.EXPORTERS, hasList ? "" : "poetry pipenv");
        final Path manifest = directory.resolve(Requirements.PROJECT_FILE);
        final JsonNode project = Requirements.tomlOf(manifest);
        final JsonNode poetry = project.at("/tool/poetry");
        final Path lock = directory.resolve("poetry.lock");
        final boolean isPoetry =
                hasList
                        ? project.at("/build-system/requires").toString().contains("poetry")
                        : Files.exists(lock) || poetry.has("dependencies") || poetry.has("source");
        if (isPoetry && tools.contains("poetry")) {
            final String groups = settings.option(BuildSettings.POETRY_GROUPS, "");
            final List<String> lines = new ArrayList<>(linesOf(poetry.path("dependencies")));
            project.at("/project/dependencies").forEach(one -> lines.add(one.asText()));
            if (!groups.isEmpty()) {
                poetry.path("group").forEach(one -> lines.addAll(linesOf(one.at("/dependencies"))));
            }
            final Requirements listed = new Requirements(manifest, lines, Set.of(manifest));
            final String line = "poetry export --with-credentials --output=" + LIST + groups;
            return Optional.of(new PythonExport("poetry", lock, listed, line));
        }
        final Path pipfile = directory.resolve("Pipfile");
        final List<String> lines = linesOf(Requirements.tomlOf(pipfile).path("packages"));
        final Requirements listed = new Requirements(pipfile, lines, Set.of(pipfile));
        final Path locked = directory.resolve("Pipfile.lock");
        return Optional.of(
                        new PythonExport(
                                "pipenv", locked, listed, "pipenv requirements --hash >" + LIST))
                .filter(any -> tools.contains("pipenv"));
    }

    private static List<String> linesOf(final JsonNode table) {
        final String local = ".*\"(path|file)\":.*";
        return table.propertyStream()
                .filter(one -> !one.getKey().equals("python"))
                .map(one -> one.getKey() + (one.getValue().toString().matches(local) ? " @ ." : ""))
                .toList();
    }

    void check(final Tools tools) {
        tools.require(tool, "install it, or export a requirements.txt");
    }

    /** Returns a list that exists only in the workspace, or throws {@link BuildFailure}. */
    Requirements run(final BuildWorkspace workspace) throws IOException {
        check(workspace.tools);
        final Path copy = workspace.copyOf(lock.getParent());
        final Map<String, String> variables =
                Map.of("POETRY_VIRTUALENVS_CREATE", "false", "PIPENV_VENV_IN_PROJECT", "1");
        if (tool.equals("pipenv") && !Files.exists(lock)) {
            workspace.runLine(copy, variables, "pipenv lock");
        } else if (tool.equals("pipenv") && !workspace.succeeds(copy, "pipenv verify")) {
            throw new BuildFailure(lock + " does not match Pipfile: run 'pipenv lock'");
        }
        try {
            workspace.runLine(copy, variables, line);
        } catch (final BuildFailure failure) {
            throw failure.output().matches("(?s).*command \\W?export\\W? does not exist.*")
                    ? Tools.missing(
                            "Poetry cannot export: run 'poetry self add poetry-plugin-export'")
                    : failure;
        }
        return new Requirements(lock.resolveSibling(LIST), List.of(), Set.of());
    }
}
