package io.berth.templates;

import io.berth.templates.document.Node;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The command that makes the code of all functions and layers of a project.
 *
 * @param directory the absolute path of the project, in whose copy the command runs.
 */
public record BuildStep(Position position, String command, Path directory) {
    /**
     * Returns the step that a map of settings names, or null. Either case of a key is accepted.
     *
     * @param needed is applied to each value that is used.
     */
    public static BuildStep in(
            final Node settings,
            final UnaryOperator<Node> needed,
            final Consumer<Omission> omissions) {
        Node command = Node.absent(settings.position());
        Node directory = Node.absent(settings.position());
        for (final String key : settings.isMap() ? settings.entries().keySet() : Set.<String>of()) {
            final Node value = settings.get(key);
            if (key.equalsIgnoreCase("BuildCommand")) {
                command = needed.apply(value);
            } else if (key.equalsIgnoreCase("BuildDirectory")) {
                directory = needed.apply(value);
            } else {
                omissions.accept(
                        new Omission(
                                value.position(),
                                key,
                                "Berth knows only the settings BuildCommand and BuildDirectory: check the spelling",
                                true));
            }
        }
        return command.text("").isBlank()
                ? null
                : new BuildStep(command.position(), command.text().strip(), pathOf(directory));
    }

    /** Returns the key of Berth's settings in a map, in whichever case it is written. */
    public static Optional<String> keyIn(final Node map) {
        return map.isMap()
                ? map.entries().keySet().stream().filter("Berth"::equalsIgnoreCase).findFirst()
                : Optional.empty();
    }

    private static Path pathOf(final Node written) {
        try {
            final Path path =
                    written.position()
                            .file()
                            .toAbsolutePath()
                            .resolveSibling(written.text(".").strip().replace('\\', '/'))
                            .normalize();
            if (Files.isDirectory(path)) {
                return path;
            }
        } catch (final InvalidPathException noPath) {
            throw written.mustBe("a path");
        }
        throw written.mustBe("a directory, relative to this file");
    }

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
