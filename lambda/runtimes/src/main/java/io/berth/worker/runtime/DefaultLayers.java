package io.berth.worker.runtime;

import io.berth.config.ProcessProperties;
import io.berth.manifest.FunctionRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operator's libraries, such as the AWS SDK, which every function of a runtime can use. They
 * are looked up at each sandbox start, so adding them needs no restart.
 *
 * @param roots directories with a layer for each runtime, named {@code python} or {@code
 *     python3.12}. The first that has a runtime's layer counts.
 */
public record DefaultLayers(List<Path> roots) {
    /** The configuration key that replaces the usual roots. */
    public static final String KEY = "berth.worker.default.layers";

    /** The usual root for all users of a host. */
    public static final Path SYSTEM = Path.of("/usr/local/share/berth/layers");

    /** Returns the usual root for the current user. */
    public static Path ofUser() {
        return Path.of(System.getProperty("user.home"), ".local/share/berth/layers");
    }

    static DefaultLayers read(final ProcessProperties properties) {
        final String given = properties.text(KEY, Offer.AUTO);
        if (given.equalsIgnoreCase(Offer.AUTO)) {
            return new DefaultLayers(List.of(ofUser(), SYSTEM));
        }
        if (given.equalsIgnoreCase(Offer.OFF)) {
            return new DefaultLayers(List.of());
        }
        final Path root = properties.path(KEY).toAbsolutePath().normalize();
        if (!Files.isDirectory(root)) {
            throw ProcessProperties.bad(KEY, given, "auto, off, or an existing directory");
        }
        return new DefaultLayers(List.of(root));
    }

    /** Returns the directory name of a runtime's layer. An empty version means every version. */
    public static String nameOf(final FunctionRuntime runtime, final String version) {
        return runtime.offeredAs().nameOf(version);
    }

    /** Returns the layer of this version, or else that of the whole runtime. */
    public Optional<Path> find(final FunctionRuntime runtime, final String version) {
        return Stream.of(version, "")
                .flatMap(one -> roots.stream().map(root -> root.resolve(nameOf(runtime, one))))
                .filter(layer -> layer.isAbsolute() && Files.isDirectory(layer))
                .findFirst();
    }
}
