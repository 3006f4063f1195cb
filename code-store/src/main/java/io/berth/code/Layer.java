package io.berth.code;

import io.berth.control.Sha256;

/**
 * A layer version as a function refers to it. The function keeps the layer's zip even after the
 * version is deleted, as in Lambda.
 *
 * @param name the layer's name within the function's tenant.
 * @param archive the digest of the zip.
 * @param archiveBytes the length of the zip.
 */
public record Layer(String name, long version, String archive, long archiveBytes) {
    /** The maximum number of layers of a function, as in Lambda. */
    public static final int MAX_PER_FUNCTION = 5;

    /**
     * @throws BadCode if a field is invalid.
     */
    public Layer {
        if (name == null || !name.matches("[a-zA-Z0-9_-]{1,140}") || !Sha256.isDigest(archive)) {
            throw new BadCode("a layer needs a name and the digest of an archive");
        }
    }
}
