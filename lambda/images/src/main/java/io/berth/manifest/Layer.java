package io.berth.manifest;

import io.berth.code.BadCode;
import io.berth.code.StoredDocument;
import io.berth.storage.Sha256;
import java.util.regex.Pattern;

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
    public static final int MAX_PER_FUNCTION = StoredDocument.MAX_LAYERS;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_-]{1,140}");

    /**
     * @throws BadCode if a field is invalid.
     */
    public Layer {
        checkName(name);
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

    public static void checkName(final String name) {
        if (name == null || !NAME.matcher(name).matches()) {
            throw new BadCode(
                    "a layer's name is 1 to 140 letters, digits, '-' and '_', not '" + name + "'");
        }
    }
}
