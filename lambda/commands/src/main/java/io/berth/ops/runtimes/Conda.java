package io.berth.ops.runtimes;

import io.berth.errors.UserError;
import io.berth.ops.layers.Installer;
import io.berth.programs.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The program that installs packages from conda-forge. Its own settings name mirrors and proxies.
 */
record Conda(Path program) {
    /** Finds micromamba, mamba or conda, which are often shell functions and not on PATH. */
    static Conda find(final Map<String, String> environment) {
        final List<String> candidates = new ArrayList<>();
        candidates.add(environment.getOrDefault("MAMBA_EXE", ""));
        for (final String name : List.of("micromamba", "mamba", "conda")) {
            Subprocess.find(environment.getOrDefault("PATH", ""), name)
                    .forEach(program -> candidates.add(program.toString()));
        }
        candidates.add(environment.getOrDefault("CONDA_EXE", ""));
        return candidates.stream()
                .map(File::new)
                .filter(file -> file.isFile() && file.canExecute())
                .map(file -> new Conda(file.toPath()))
                .findFirst()
                .orElseThrow(
                        () ->
                                new UserError(
                                        "micromamba, mamba or conda is needed, but none is on PATH: put micromamba, which is a single"
                                                + " file, into /usr/local/bin (see Installation in its manual), or name it with --conda"));
    }

    /** Returns the program that the user has named. */
    static Conda named(final Path program) {
        if (!Files.isRegularFile(program) || !Files.isExecutable(program)) {
            throw new UserError(
                    "--conda must be the path of micromamba, mamba or conda, but "
                            + program
                            + " is not a program");
        }
        return new Conda(program.toAbsolutePath());
    }

    /** Creates an environment in a directory that does not exist. It cannot be moved later. */
    void create(final Path home, final List<String> packages) throws IOException {
        // With --quiet, micromamba would also hide its errors.
        new Installer(List.of(program, "create", "--yes", "--prefix", home))
                .with(List.of("--override-channels", "--channel", "conda-forge"))
                .with(packages)
                // Links would lead into the user's cache, which workers cannot read or trust.
                .set("CONDA_ALWAYS_COPY", "true")
                .set("MAMBA_ALWAYS_COPY", "true")
                .set("CONDA_REGISTER_ENVS", "false")
                .set("MAMBA_REGISTER_ENVS", "false")
                .run("");
    }
}
