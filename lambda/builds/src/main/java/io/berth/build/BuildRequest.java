package io.berth.build;

import io.berth.manifest.FunctionRuntime;
import io.berth.templates.BuildSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The code of a function or layer, which may need a build.
 *
 * @param path a directory, a source file, or an artifact that a build is to create.
 * @param runtime Lambda's name, with or without a version. It is empty if the files must tell.
 * @param handler the function's handler, which is empty if the files must tell, or null for a
 *     layer.
 * @param handlerFiles the files of which one must exist for the handler to be found.
 * @param selection the template's choice of files, or null for all.
 * @param layerFiles the files of the function's layers, as far as they are known.
 * @param hasUnknownLayers whether it has layers that only the cluster has.
 * @param architecture Lambda's name of the workers' processor.
 */
public record BuildRequest(
        Path path,
        String runtime,
        String handler,
        List<String> handlerFiles,
        BuildSettings settings,
        Selection selection,
        Set<String> layerFiles,
        boolean hasUnknownLayers,
        String architecture) {
    public BuildRequest {
        path = path.toAbsolutePath().normalize();
    }

    /** A template's patterns for the files to pack. Equal patterns have equal texts. */
    public interface Selection {
        /** Returns the files of a directory by their names in the zip, without its packages. */
        Map<String, Path> filesIn(Path directory) throws IOException;

        /** Returns only the files that a pattern names. */
        Map<String, Path> namedIn(Path directory) throws IOException;

        /** Returns the files in {@code node_modules} that a pattern names. */
        Map<String, Path> namedInPackagesOf(Path directory) throws IOException;

        boolean keeps(String name);

        /** Returns the patterns as they are written. */
        List<String> written();
    }

    /** Returns a text that is equal for equal selections. */
    String patterns() {
        return String.valueOf(selection);
    }

    boolean isLayer() {
        return handler == null;
    }

    /** Returns the runtime's version, such as {@code 3.12} or {@code 20}, or an empty text. */
    String version() {
        return runtime.isEmpty() ? "" : FunctionRuntime.parse(runtime).versionIn(runtime);
    }

    /** Returns the directory of a layer in which the runtime looks, or nothing for a function. */
    String prefix(final String ofLayer) {
        return isLayer() ? ofLayer + '/' : "";
    }
}
