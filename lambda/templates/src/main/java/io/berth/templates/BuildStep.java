package io.berth.templates;

import io.berth.document.Position;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The command that makes the code of all functions and layers of a project.
 *
 * @param directory the absolute path of the project, in whose copy the command runs.
 */
public record BuildStep(Position position, String command, Path directory) {
    /** Returns the application with its code in a copy of the directory. */
    public Application movedTo(final Path copy, final Application application) {
        final UnaryOperator<Path> move =
                path -> {
                    final Path absolute = path == null ? null : path.toAbsolutePath().normalize();
                    // The copy lacks the zips of the Serverless Framework.
                    return absolute != null
                                    && absolute.startsWith(directory)
                                    && !directory
                                            .relativize(absolute)
                                            .toString()
                                            .matches("(.*/)?\\.serverless/.*")
                            ? copy.resolve(directory.relativize(absolute))
                            : path;
                };
        return application.withCode(code -> moved(code, move));
    }

    private static CodeSpec moved(final CodeSpec code, final UnaryOperator<Path> move) {
        if (code instanceof CodeSpec.Image image) {
            final CodeSpec.Dockerfile build = image.dockerfile();
            return new CodeSpec.Image(
                    image.position(),
                    image.uri(),
                    image.architecture(),
                    build == null
                            ? null
                            : new CodeSpec.Dockerfile(
                                    move.apply(build.context()),
                                    move.apply(build.file()),
                                    build.options()),
                    move.apply(image.archive()));
        }
        if (!(code instanceof CodeSpec.Local local)) {
            return code;
        }
        final CodeSpec.Rules rules = local.rules();
        final BuildSettings build = local.build();
        final Map<String, String> options = new HashMap<>(build.options());
        for (final String key : BuildSettings.PATHS) {
            options.computeIfPresent(key, (any, path) -> move.apply(Path.of(path)).toString());
        }
        return new CodeSpec.Local(
                local.position(),
                move.apply(local.path()),
                rules == null
                        ? null
                        : new CodeSpec.Rules(
                                rules.excludes(), rules.patterns(), move.apply(rules.npmRoot())),
                options.isEmpty()
                        ? build
                        : new BuildSettings(
                                build.method(),
                                build.logicalId(),
                                build.bundling(),
                                Map.copyOf(options)));
    }
}
