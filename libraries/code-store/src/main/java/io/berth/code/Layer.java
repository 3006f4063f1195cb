package io.berth.code;

import io.berth.storage.Sha256;
import java.util.List;

/**
 * A layer version as a function refers to it. The function keeps the layer's zip even after the
 * version is deleted, as in Lambda.
 *
 * @param name the layer's name within the function's tenant.
 * @param archive the digest of the zip.
 * @param archiveBytes the length of the zip.
 * @param unpackedBytes the total length of the zip's files.
 */
public record Layer(
        String name, long version, String archive, long archiveBytes, long unpackedBytes) {
    /** The maximum number of layers of a function, as in Lambda. */
    public static final int MAX_PER_FUNCTION = 5;

    /**
     * @throws BadCode if a field is invalid.
     */
    public Layer {
        LayerName.check(name);
        if (!Sha256.isDigest(archive)) {
            throw new BadCode("a layer needs the digest of an archive");
        }
    }

    /** Creates a layer whose zip is not compressed. */
    public Layer(
            final String name, final long version, final String archive, final long archiveBytes) {
        this(name, version, archive, archiveBytes, archiveBytes);
    }

    /** Returns {@code NAME:VERSION}. */
    public String title() {
        return name + ':' + version;
    }

    /** Throws {@link BadCode} if the layers and the code are too large together, when unpacked. */
    public static void checkTotal(final List<Layer> layers, final long codeBytes) {
        final long total = codeBytes + layers.stream().mapToLong(Layer::unpackedBytes).sum();
        if (total > Archive.MAX_UNPACKED_BYTES) {
            throw new BadCode(
                    ("Function code combined with layers exceeds the maximum allowed size of %d bytes. "
                                    + "The actual size is at least %d bytes.")
                            .formatted(Archive.MAX_UNPACKED_BYTES, total));
        }
    }
}
