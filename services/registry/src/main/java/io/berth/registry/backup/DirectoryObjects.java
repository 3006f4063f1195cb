package io.berth.registry.backup;

import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Objects as files. The directory must exist, because a missing one may be a disk that is not
 * mounted.
 */
record DirectoryObjects(Path root) implements ObjectStore {
    private Path resolve(final String name) throws IOException {
        if (!Files.isDirectory(root)) {
            throw new IOException(
                    "there is no directory "
                            + root
                            + " for the user "
                            + System.getProperty("user.name")
                            + ": mount or create it");
        }
        return root.resolve(name);
    }

    @Override
    public void put(final String name, final byte[] content) throws IOException {
        final Path file = resolve(name);
        try {
            DurableFiles.createDirectories(file.getParent());
            DurableFiles.write(file, content);
        } catch (final IOException failure) {
            throw new IOException(
                    "cannot write " + file + ": " + FileTrees.reason(failure), failure);
        }
    }

    @Override
    public Optional<byte[]> get(final String name) throws IOException {
        try (InputStream in = Files.newInputStream(resolve(name))) {
            return Optional.of(in.readNBytes(MAX_BYTES));
        } catch (final NoSuchFileException absent) {
            return Optional.empty();
        } catch (final AccessDeniedException denied) {
            throw new IOException(
                    "cannot read " + denied.getFile() + ": " + Errors.reason(denied), denied);
        }
    }

    @Override
    public Map<String, Long> list(final String parent) throws IOException {
        final Map<String, Long> lengths = new HashMap<>();
        for (final Path file : FileTrees.list(resolve(parent))) {
            lengths.put(file.getFileName().toString(), file.toFile().length());
        }
        return lengths;
    }

    /** A mount point exists without its disk too, but then lacks what the test has left. */
    @Override
    public void requireTested() throws IOException {
        if (!Files.isDirectory(resolve(BackupRepository.PROBES))
                && !Files.isDirectory(resolve(BackupRepository.INDEXES))) {
            throw new IOException(
                    root
                            + " on the leader's host is not the storage that 'berth backups enable' has tested: mount the same one on every node's host, or repeat that command");
        }
    }

    @Override
    public void delete(final String name) throws IOException {
        Files.deleteIfExists(resolve(name));
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
