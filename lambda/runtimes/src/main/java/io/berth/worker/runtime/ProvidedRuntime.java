package io.berth.worker.runtime;

import io.berth.packaging.Archive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A custom runtime: the executable {@code bootstrap} of the code, or else of a layer. */
final class ProvidedRuntime {
    private ProvidedRuntime() {}

    static List<String> command(final SandboxDraft site) throws IOException, NoEntryPoint {
        final Path own = site.code.resolve(Archive.BOOTSTRAP);
        final Path file =
                Files.isRegularFile(own) || site.layers == null
                        ? own
                        : site.layers.resolve(Archive.BOOTSTRAP);
        if (!Files.isRegularFile(file)) {
            throw new NoEntryPoint(
                    "the code has no file 'bootstrap' in its root"
                            + (site.layers == null ? "" : ", nor has a layer"));
        }
        final String fault = Executables.faultOf(file);
        if (fault != null) {
            throw new NoEntryPoint("'bootstrap' " + fault);
        }
        return List.of(site.seen(file));
    }
}
