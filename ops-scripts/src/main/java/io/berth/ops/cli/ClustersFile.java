package io.berth.ops.cli;

import io.berth.config.SettingsFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The named clusters in {@code ~/.config/berth/cells}, as lines of {@code name = host:port,…}. */
final class ClustersFile {
    private static final String DEFAULT = "default";
    private static final String FORM =
            "each line must be NAME = HOST:PORT,HOST:PORT or default = NAME";

    private final Path file;

    ClustersFile(final Map<String, String> environment) {
        final String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        final String home = environment.getOrDefault("HOME", "");
        final Path base =
                config.isBlank()
                        ? Path.of(
                                home.isBlank() ? System.getProperty("user.home") : home, ".config")
                        : Path.of(config);
        file = base.resolve("berth").resolve("cells");
    }

    /** Returns the only cluster or the one named {@code default}; empty if none is listed. */
    Optional<ClusterAddress> usual() {
        final Map<String, String> cells = read();
        if (cells.size() > 1 && !cells.containsKey(DEFAULT)) {
            cells.forEach(this::address);
            throw new UserError(
                    "%s lists %s: choose one with --cell NAME, or add a line 'default = NAME'"
                            .formatted(file, String.join(", ", cells.keySet())));
        }
        return cells.keySet().stream()
                .findFirst()
                .map(first -> named(cells.size() == 1 ? first : DEFAULT));
    }

    /** Returns the cluster with this name, which may be an alias for another name. */
    ClusterAddress named(final String name) {
        final Map<String, String> cells = read();
        final String value = cells.get(name);
        if (value == null) {
            throw new UserError(
                    "no cluster '%s' in %s: %s"
                            .formatted(
                                    name,
                                    file,
                                    cells.isEmpty()
                                            ? FORM
                                            : "the file lists "
                                                    + String.join(", ", cells.keySet())));
        }
        return cells.containsKey(value) ? address(value, cells.get(value)) : address(name, value);
    }

    private ClusterAddress address(final String name, final String value) {
        try {
            return ClusterAddress.of(value, "'" + name + "' in " + file);
        } catch (final UserError ex) {
            throw new UserError(ex.getMessage() + "; " + FORM, ex);
        }
    }

    private Map<String, String> read() {
        if (!Files.exists(file)) {
            return Map.of();
        }
        try {
            // Reject duplicate names, which could send a change to the wrong cluster.
            return SettingsFile.read(
                    file,
                    twice -> {
                        throw new UserError(file + ", " + twice + ": delete one of them");
                    });
        } catch (final CharacterCodingException ex) {
            throw new UserError("cannot read " + file + ": save it as text in UTF-8", ex);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
        }
    }
}
