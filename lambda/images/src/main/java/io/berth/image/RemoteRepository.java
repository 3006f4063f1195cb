package io.berth.image;

import io.berth.code.BulkInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.http.HttpResponse;
import java.util.Map;

/** The manifests and blobs of one repository in a registry. */
final class RemoteRepository implements BlobSource {
    private static final Map<String, String> MANIFEST_HEADERS =
            Map.of(
                    "Accept",
                    String.join(
                            ", ",
                            "application/vnd.oci.image.index.v1+json",
                            "application/vnd.oci.image.manifest.v1+json",
                            "application/vnd.docker.distribution.manifest.list.v2+json",
                            "application/vnd.docker.distribution.manifest.v2+json"));

    /** How often in a row the transfer of one blob may break or stall without progress. */
    private static final int MAX_RESUMPTIONS = 3;

    private final RegistrySession session;

    RemoteRepository(final RegistrySession session) {
        this.session = session;
    }

    ResolvedImage resolve(final ImageReference image, final String architecture)
            throws IOException {
        final ImageResolver resolver = new ImageResolver(this, image.text(), architecture);
        final InputStream root = manifest(image.version());
        return resolver.resolve(
                image.isPinned()
                        ? ImageDocuments.read(root, Blob.digestOf(image.version()))
                        : ImageDocuments.read(root));
    }

    private InputStream manifest(final String version) throws IOException {
        return session.get("manifests/" + version, MANIFEST_HEADERS).body();
    }

    @Override
    public InputStream openManifest(final Blob manifest) throws IOException {
        return manifest(ImageReference.SHA256 + manifest.digest());
    }

    @Override
    public InputStream open(final Blob blob) throws IOException {
        return new ResumingInput("blobs/" + ImageReference.SHA256 + blob.digest());
    }

    /**
     * A registry may close a connection while the nodes store a part. The digest checks the seam.
     */
    private final class ResumingInput extends BulkInput {
        private final String path;
        private InputStream in;
        private long position;
        private long advancedAt;
        private int resumptions;

        ResumingInput(final String path) throws IOException {
            this.path = path;
            in = session.get(path, Map.of()).body();
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int length)
                throws IOException {
            try {
                final int count = in.read(buffer, offset, length);
                position += Math.max(0, count);
                return count;
            } catch (final IOException failure) {
                if (position - advancedAt >= RegistryBody.STEP_BYTES) {
                    advancedAt = position;
                    resumptions = 0;
                }
                if (failure instanceof InterruptedIOException || ++resumptions > MAX_RESUMPTIONS) {
                    throw failure;
                }
                in.close();
                final HttpResponse<InputStream> rest =
                        session.get(path, Map.of("Range", "bytes=" + position + "-"));
                in = rest.body();
                if (rest.statusCode() == 200 && in.skip(position) < position) {
                    throw failure;
                }
                return read(buffer, offset, length);
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
