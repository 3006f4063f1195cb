package io.berth.ops.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeysCommandTest {
    @TempDir private Path directory;

    private String keys(final int code, final String... workers) {
        return BERTH.run("keys --dir", directory, workers).exits(code).text();
    }

    @Test
    void shouldGiveNodesAndWorkerTheSameKey() {
        keys(0, "a", "b");

        final KeyFile nodes = KeyFile.load(directory.resolve("nodes.keys"));
        assertEquals(2, nodes.workers());
        assertNotNull(nodes.key("a", 1));
        assertArrayEquals(nodes.key("a", 1), KeyFile.load(directory.resolve("a.keys")).key("a", 1));
    }

    @Test
    void shouldKeepWhatIsThereBesideANewerKey() throws IOException {
        keys(0, "a");
        final Path nodes = directory.resolve("nodes.keys");
        Files.writeString(nodes, "# mine\n" + Files.readString(nodes));
        final byte[] first = KeyFile.load(nodes).key("a", 1);

        keys(0, "a");

        assertArrayEquals(first, KeyFile.load(nodes).key("a", 1));
        assertEquals(2, KeyFile.load(nodes).newestKeyId("a"));
        assertEquals(2, KeyFile.load(directory.resolve("a.keys")).newestKeyId("a"));
        assertTrue(Files.readString(nodes).startsWith("# mine"));
    }

    @Test
    void shouldSayWhatIsWrongWithAName() {
        assertEquals("berth: worker name must not hold white space or #", keys(2, "a b").strip());
    }

    @Test
    void shouldMakeAPairOnceAndPrintItsPublicKey() {
        final Path file = directory.resolve("pair");
        final String made = BERTH.run("keys make", file).exits(0).text();
        final String again = BERTH.run("keys make", file).exits(0).text();
        final String key = Identity.load(file).publicKey().toString();
        assertTrue(made.strip().endsWith(key) && again.strip().endsWith(key), made + again);
    }

    @Test
    void shouldTakeAWorkerThatIsNamedAsACommandAfterTwoDashes() {
        assertTrue(keys(2, "list").contains("comes right after"));
        keys(0, "--", "list");
        assertNotNull(KeyFile.load(directory.resolve("list.keys")).key("list", 1));
    }
}
