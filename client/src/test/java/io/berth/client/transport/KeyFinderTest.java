package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFinderTest {
    @Test
    void shouldIgnoreAnotherUsersLinkToTheirOwnKey(@TempDir final Path directory)
            throws IOException {
        final Path key = Files.createFile(directory.resolve("key"));
        final Path link = Files.createSymbolicLink(directory.resolve("link"), key);
        assertEquals(key.toRealPath(), KeyFinder.firstOwnKey(List.of(link)));

        assumeTrue(Files.getAttribute(key, "unix:uid").equals(0), "only root can give files away");
        Files.setAttribute(key, "unix:uid", 12_345);
        Files.setAttribute(link, "unix:uid", 12_345, LinkOption.NOFOLLOW_LINKS);
        assertNull(KeyFinder.firstOwnKey(List.of(link)));
    }
}
