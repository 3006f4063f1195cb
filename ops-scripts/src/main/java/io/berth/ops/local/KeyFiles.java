package io.berth.ops.local;

import io.berth.wire.KeyFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Generates the keys that sign placements. Nodes get all keys; a worker gets only its own. */
public final class KeyFiles {
    private static final long FIRST_KEY_ID = 1;

    private KeyFiles() {}

    /** Writes {@code nodes.keys} and each {@code <worker>.keys}, owner-only, unless they exist. */
    static void make(final Path directory, final List<String> workerNames) {
        if (Files.exists(nodesFile(directory))) {
            return;
        }
        final List<KeyFile.Entry> entries =
                workerNames.stream().map(name -> KeyFile.Entry.random(name, FIRST_KEY_ID)).toList();
        entries.forEach(
                entry -> KeyFile.write(workerFile(directory, entry.workerName()), List.of(entry)));
        KeyFile.write(nodesFile(directory), entries);
    }

    /** Adds a key to the nodes' file and the worker's file, and returns the key's ID. */
    public static long add(final Path directory, final String worker) {
        final Path nodes = nodesFile(directory);
        final Path own = workerFile(directory, worker);
        final long newest =
                Math.max(
                        Files.exists(nodes) ? KeyFile.load(nodes).newestKeyId(worker) : 0,
                        Files.exists(own) ? KeyFile.load(own).newestKeyId(worker) : 0);
        final KeyFile.Entry entry = KeyFile.Entry.random(worker, newest + 1);
        KeyFile.add(own, List.of(entry));
        KeyFile.add(nodes, List.of(entry));
        return entry.keyId();
    }

    /** Returns the file with the keys of all workers. */
    public static Path nodesFile(final Path directory) {
        return directory.resolve("nodes.keys");
    }

    public static Path workerFile(final Path directory, final String worker) {
        return directory.resolve(worker.replace('/', '_') + ".keys");
    }
}
