package io.berth.ops.events;

import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.doctor.Finding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.util.Environment;

/** Checks what an event store member needs beyond the needs of a node. */
public final class EventStoreChecks {
    private EventStoreChecks() {}

    /** Returns the findings for a member and the node on its host. */
    public static List<Finding> of(final NodeConfiguration member, final NodeConfiguration node) {
        final Path key = node.nodeDir().resolve(NodeAccess.KEY_FILE);
        final Finding access =
                Files.isReadable(key)
                        ? Finding.ok(key + " can be read")
                        : Finding.fail(
                                key + " cannot be read",
                                "the node's key, which the member uses",
                                "run as the node's user, after 'berth node init'");
        final Finding size =
                Finding.okOrWarning(
                        member.members().size() == node.members().size(),
                        member.members().size() + " for " + node.members().size() + " node(s)",
                        "one on each node's host, so that events survive the same failures",
                        "see docs/lambda/operate/event-store.md");
        return List.of(library(), access.of("node key"), size.of("event members"));
    }

    /** Checks that this installation has RocksDB's native library for this host. */
    public static Finding library() {
        final String platform =
                System.getProperty("os.name") + " on " + System.getProperty("os.arch");
        final Finding finding =
                hasLibrary()
                        ? Finding.ok("RocksDB has a native library for " + platform)
                        : Finding.fail(
                                "this installation lacks RocksDB's native library for "
                                        + platform
                                        + " with this C library",
                                "the library, which the event store needs",
                                "install the full rocksdbjni jar, as docs/lambda/operate/event-store.md describes");
        return finding.of("rocksdb");
    }

    private static boolean hasLibrary() {
        try {
            return Environment.class.getResource('/' + Environment.getJniLibraryFileName("rocksdb"))
                    != null;
        } catch (final UnsupportedOperationException unknownPlatform) {
            return false;
        }
    }
}
