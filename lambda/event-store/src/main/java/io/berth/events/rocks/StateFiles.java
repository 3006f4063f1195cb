package io.berth.events.rocks;

import io.berth.code.FileTrees;
import io.berth.events.state.SortedStore;
import io.berth.node.storage.Checkpoint;
import io.berth.node.storage.Checkpoints;
import io.berth.node.storage.SnapshotBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Opens a member's state from a checkpoint, and writes new checkpoints. Single-threaded. */
public final class StateFiles implements AutoCloseable {
    /** Stands for the state before the first snapshot. */
    public static final long EMPTY = -1;

    private final Path nodeDir;
    private final RocksStore store;
    private final Reclaimer reclaimer;

    /**
     * The tables of the last checkpoint. RocksDB never reuses a name, so each is read only once.
     */
    private Map<String, Checkpoint.Part> tables = Map.of();

    /**
     * Discards the directory {@code state} and opens it again from the checkpoint at a position.
     *
     * @throws DamageException if the checkpoint is missing or damaged.
     */
    public StateFiles(final Path nodeDir, final long position) throws IOException {
        this.nodeDir = nodeDir;
        final Path state = nodeDir.resolve("state");
        FileTrees.delete(state);
        SnapshotBackup.deleteScratch(nodeDir);
        Files.createDirectories(state);
        Files.createDirectories(nodeDir.resolve(Checkpoints.DIRECTORY));
        if (position != EMPTY) {
            final Checkpoint checkpoint = Checkpoint.read(Checkpoints.at(nodeDir, position));
            for (final Checkpoint.Part part : checkpoint.parts()) {
                restore(checkpoint, part, state.resolve(part.name()));
            }
            remember(checkpoint);
        }
        store = new RocksStore(state);
        reclaimer = new Reclaimer(store, nodeDir);
    }

    /**
     * RocksDB checks a table's blocks as it reads them, so a start takes no longer with a backlog.
     */
    private static void restore(
            final Checkpoint checkpoint, final Checkpoint.Part part, final Path to)
            throws IOException {
        final Path file = checkpoint.directory().resolve(part.name());
        if (isTable(part)) {
            checkpoint.verifyLength(part);
            Files.createLink(to, file);
        } else {
            checkpoint.verify(part, () -> {});
            Files.copy(file, to);
        }
    }

    private static boolean isTable(final Checkpoint.Part part) {
        return part.name().endsWith(".sst") || RocksStore.isPayloadFile(part.name());
    }

    private void remember(final Checkpoint checkpoint) {
        tables =
                checkpoint.parts().stream()
                        .filter(StateFiles::isTable)
                        .collect(Collectors.toMap(Checkpoint.Part::name, part -> part));
    }

    public SortedStore store() {
        return store;
    }

    public Reclaimer reclaimer() {
        return reclaimer;
    }

    /** Makes the current state durable as the checkpoint at a position. */
    public void checkpoint(final long position) throws IOException {
        final Path draft = nodeDir.resolve("state").resolve("checkpoint");
        FileTrees.delete(draft);
        store.checkpoint(draft);
        final List<Checkpoint.Part> parts = new ArrayList<>();
        for (final Path file : FileTrees.list(draft)) {
            final Checkpoint.Part known = tables.get(file.getFileName().toString());
            parts.add(known == null ? Checkpoint.Part.of(file, () -> {}) : known);
        }
        remember(Checkpoints.install(new Checkpoint(draft, parts), nodeDir, position));
    }

    @Override
    public void close() {
        reclaimer.stop();
        store.close();
    }
}
