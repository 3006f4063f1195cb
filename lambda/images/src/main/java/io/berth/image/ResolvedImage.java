package io.berth.image;

import io.berth.code.BulkInput;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.ImageLayer;
import io.berth.packaging.ImageUpload;
import io.berth.packaging.StoredImage;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An image that is pinned and checked, and whose layers are still unread. For one thread at a time.
 */
public final class ResolvedImage implements AutoCloseable {
    private final String uri;
    private final StoredImage description;
    private final List<Blob> layers;
    private final BlobSource source;

    ResolvedImage(
            final String uri,
            final StoredImage description,
            final List<Blob> layers,
            final BlobSource source) {
        this.uri = uri;
        this.description = description;
        this.layers = layers;
        this.source = source;
    }

    /** Returns the reference as the user wrote it, or the name of the archive. */
    public String uri() {
        return uri;
    }

    /**
     * Returns the SHA-256 of the manifest for the chosen architecture, in hexadecimal digits. An
     * old Docker archive has no such manifest, and gives the image's ID.
     */
    public String digest() {
        return description.digest();
    }

    public String architecture() {
        return description.architecture();
    }

    public ImageConfig config() {
        return description.config();
    }

    public List<String> environment() {
        return description.environment();
    }

    /** Returns the size that the layers will have in the code store. */
    public long bytes() {
        return layers.stream().mapToLong(Blob::bytes).sum();
    }

    /**
     * Streams the layers into the sink.
     *
     * @param known stored images of the same tenant, whose layers are not read again.
     * @throws BadCode if the image is damaged or too large, or cannot be read.
     * @throws IOException if the sink or the temporary directory fails.
     */
    public StoredImage store(final ImageUpload.Sink sink, final Collection<StoredImage> known)
            throws IOException {
        final ImageUpload upload = new ImageUpload(sink);
        for (final Blob layer : layers) {
            final Optional<ImageLayer> stored =
                    Stream.concat(
                                    known.stream().flatMap(image -> image.layers().stream()),
                                    upload.layers().stream())
                            .filter(one -> layer.equals(new Blob(one.digest(), one.bytes())))
                            .findFirst();
            if (stored.isPresent()) {
                upload.reuse(stored.get());
            } else {
                try (InputStream content = new LayerInput(layer)) {
                    upload.add(layer.digest(), layer.bytes(), content);
                }
            }
        }
        return new StoredImage(digest(), architecture(), config(), environment(), upload.layers());
    }

    @Override
    public void close() {
        source.close();
    }

    /** Tells the failures of the source from those of the sink. */
    private final class LayerInput extends BulkInput {
        private final InputStream in;

        LayerInput(final Blob layer) {
            try {
                in = source.open(layer);
            } catch (final IOException failure) {
                throw ImageDocuments.refusal(uri, failure);
            }
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int length) {
            try {
                return in.read(buffer, offset, length);
            } catch (final IOException failure) {
                throw ImageDocuments.refusal(uri, failure);
            }
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
