package io.berth.packaging;

import io.berth.code.BadCode;
import io.berth.storage.Sha256;
import java.util.List;

/**
 * A layer of a container image in the code store. It is stored in parts, so that no upload, sync or
 * repair on a node takes longer than that of a zip.
 *
 * @param digest the SHA-256 of the joined parts, in hexadecimal digits.
 * @param bytes the length of the joined parts.
 * @param unpackedBytes the total length of the layer's files.
 * @param entries the number of entries in the layer's tar archive.
 * @param parts the digests of the parts, in order.
 */
public record ImageLayer(
        String digest, long bytes, long unpackedBytes, int entries, List<String> parts) {

    public ImageLayer {
        parts = List.copyOf(parts);
        if (!Sha256.isDigest(digest)
                || !parts.stream().allMatch(Sha256::isDigest)
                || bytes < 0
                || unpackedBytes < 0
                || entries < 0) {
            throw new BadCode("an image's layer needs digests and sizes");
        }
        StoredImage.checkSize(Math.max(bytes, unpackedBytes), entries);
    }
}
