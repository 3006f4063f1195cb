package io.berth.functions;

import io.berth.manifest.Manifest;
import java.util.Map;

/**
 * Where a function's image came from. The manifest keeps it, so lists need not read any image.
 *
 * @param uri the reference as the user gave it, or the name of an archive.
 * @param digest the SHA-256 to which it was pinned, in hexadecimal digits.
 */
public record ImageOrigin(String uri, String digest) {
    private static final String URI = "imageUri";
    private static final String DIGEST = "imageDigest";

    /** Returns null unless the manifest, which may be null, is that of an image function. */
    public static ImageOrigin of(final Manifest manifest) {
        return manifest == null || !manifest.isImage()
                ? null
                : new ImageOrigin(
                        manifest.attributes().getOrDefault(URI, ""),
                        manifest.attributes().getOrDefault(DIGEST, ""));
    }

    /** Returns the reference with the digest in place of its tag. */
    public String resolvedUri() {
        return uri.replaceFirst("(:[^:/@]*)?(@sha256:\\w*)?$", "") + "@sha256:" + digest;
    }

    void addTo(final Map<String, String> attributes) {
        attributes.put(URI, uri);
        attributes.put(DIGEST, digest);
    }
}
