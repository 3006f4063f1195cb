package io.berth.image;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.berth.code.BadCode;
import io.berth.errors.Errors;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;

/** Reads the untrusted JSON of images and registries, within bounded memory. */
final class ImageDocuments {
    /** The size of a manifest that the OCI specification asks clients to accept. */
    static final int MAX_BYTES = 4 << 20;

    private static final StreamReadConstraints LIMITS =
            StreamReadConstraints.builder().maxNestingDepth(32).maxTokenCount(50_000).build();

    private ImageDocuments() {}

    /** Reads and closes the stream. */
    static byte[] read(final InputStream content) throws IOException {
        try (content) {
            final byte[] document = content.readNBytes(MAX_BYTES + 1);
            if (document.length > MAX_BYTES) {
                throw damaged("one of its documents exceeds " + (MAX_BYTES >> 20) + " MiB");
            }
            return document;
        }
    }

    static byte[] read(final InputStream content, final String digest) throws IOException {
        final byte[] document = read(content);
        if (!Sha256.of(document).equals(digest)) {
            throw damaged("its document %.12s does not match its digest".formatted(digest));
        }
        return document;
    }

    /** Returns a missing node for anything but JSON. The parser's message could quote a secret. */
    static JsonNode parse(final byte[] document) {
        try {
            return Json.tree(document, LIMITS);
        } catch (final IOException invalid) {
            return MissingNode.getInstance();
        }
    }

    static IOException damaged(final String cause) {
        return new IOException(cause + ": build or copy the image again");
    }

    static BadCode refusal(final String image, final IOException failure) {
        return new BadCode("cannot use the image " + image + ": " + Errors.reason(failure));
    }
}
