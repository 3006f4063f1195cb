package io.berth.templates.document;

import io.berth.document.Node;
import io.berth.templates.BuildStep;
import io.berth.templates.Omission;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads a project's own build step, which every kind of template names in the same way. */
public final class StepSettings {
    private StepSettings() {}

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
                        Omission.stopping(
                                value.position(),
                                key,
                                "Berth knows only the settings BuildCommand and BuildDirectory: check the spelling"));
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
}
