package io.berth.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The requests of these tests fail or succeed by address, and open no connection. */
class AnyNodeTest {
    private final AnyNode nodes = new AnyNode("0=a:1, b:2;::1:3", () -> null);
    private final List<String> asked = new ArrayList<>();
    private final Map<String, IOException> failures = new LinkedHashMap<>();

    private AnyNode.Request<String> succeedingAt(final String address) {
        return node -> {
            asked.add(node.address());
            if (!node.address().equals(address)) {
                throw new IOException("down");
            }
            return address;
        };
    }

    @Test
    void shouldStartTheNextRequestAtTheNodeThatResponded() throws IOException {
        assertEquals(Optional.of("b:2"), nodes.first(succeedingAt("b:2"), failures));
        assertEquals(Optional.of("b:2"), nodes.first(succeedingAt("b:2"), new LinkedHashMap<>()));
        assertEquals(List.of("a:1", "b:2", "b:2"), asked);
    }

    @Test
    void shouldTryEachNodeOnceAndKeepItsFailure() throws IOException {
        assertEquals(Optional.empty(), nodes.first(succeedingAt("none"), failures));
        assertEquals(List.of("a:1", "b:2", "[::1]:3"), asked);
        assertEquals(asked, List.copyOf(failures.keySet()));
    }

    @Test
    void shouldTryANodeThatIsLearnedDuringTheSearch() throws IOException {
        final AnyNode.Request<String> learning =
                node -> {
                    nodes.learn("a:1,d:4");
                    return succeedingAt("d:4").send(node);
                };
        assertEquals(Optional.of("d:4"), nodes.first(learning, failures));
        assertEquals(4, nodes.known().size());
    }

    @Test
    void shouldNotBlameANodeForALocalFile() {
        final AnyNode.Request<String> diskFull =
                node -> {
                    throw new FileSystemException("local");
                };
        assertThrows(FileSystemException.class, () -> nodes.first(diskFull, failures));
        assertEquals(Map.of(), failures);
        assertEquals("a:1", nodes.known().get(0).address());
    }
}
