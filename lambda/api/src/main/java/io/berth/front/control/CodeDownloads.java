package io.berth.front.control;

import io.berth.catalog.FunctionFiles;
import io.berth.code.CodeSource;
import io.berth.concurrent.TenantShares;
import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.CloseHelper;

/** Streams code zips to HTTP clients, each through an unlinked temporary file. Thread-safe. */
final class CodeDownloads {
    /** The limit on concurrent downloads, each of which uses disk space while its client reads. */
    static final int MOST = 8;

    private static final int CHUNK = 256 << 10;

    private final CodeSource nodes;
    private final TenantShares shares = new TenantShares(MOST);

    CodeDownloads(final CodeSource nodes) {
        this.nodes = nodes;
    }

    /** Fetches a zip, blocking. The caller must read the result to its end or abandon it. */
    Chunks open(final String tenant, final String digest) throws IOException {
        final TenantShares.Share room = shares.of(tenant);
        if (!room.tryTake(1)) {
            throw LambdaError.busy(
                    "this front end serves at most " + MOST + " code downloads at a time");
        }
        try {
            return new FileChunks(fetch(tenant, digest), room);
        } catch (final IOException | RuntimeException ex) {
            room.release(1);
            throw ex;
        }
    }

    private InputStream fetch(final String tenant, final String digest) throws IOException {
        final Path file = Files.createTempFile("berth-download", ".zip");
        try {
            nodes.download(tenant, digest, file);
            return Files.newInputStream(file);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private static final class FileChunks implements Chunks {
        private final TenantShares.Share room;
        private final InputStream in;
        private final AtomicBoolean isOpen = new AtomicBoolean(true);

        FileChunks(final InputStream in, final TenantShares.Share room) {
            this.room = room;
            this.in = in;
        }

        @Override
        public CompletableFuture<byte[]> next() {
            return CompletableFuture.supplyAsync(this::read);
        }

        private byte[] read() {
            try {
                final byte[] chunk = in.readNBytes(CHUNK);
                if (chunk.length > 0) {
                    return chunk;
                }
                abandon();
                return null;
            } catch (final IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

        @Override
        public void abandon() {
            if (isOpen.getAndSet(false)) {
                CloseHelper.quietClose(in);
                room.release(1);
            }
        }
    }

    /** Like {@link #open}, with the errors of the catalog. */
    Chunks of(final String tenant, final String archive) {
        return FunctionFiles.access(() -> open(tenant, archive));
    }
}
