package io.berth.worker.runtime;

import io.berth.packaging.RuntimeChoice;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The program that {@code AWS_LAMBDA_EXEC_WRAPPER} names. Its arguments are the usual command. */
final class ExecWrapper {
    private ExecWrapper() {}

    /**
     * Returns the wrapper as the start of a command, or an empty list if the function names none.
     */
    static List<String> of(final SandboxDraft site) throws IOException, NoEntryPoint {
        final String named = site.given(RuntimeChoice.WRAPPER).strip();
        if (named.isEmpty()) {
            return List.of();
        }
        final Path file = site.locate(named);
        final String fault =
                file == null || !Files.isRegularFile(file)
                        ? "does not exist: add it to the code or a layer, or unset the variable"
                        : Executables.faultOf(file);
        if (fault != null) {
            throw new NoEntryPoint(RuntimeChoice.WRAPPER + " names " + named + ", which " + fault);
        }
        return List.of(site.seen(file));
    }
}
