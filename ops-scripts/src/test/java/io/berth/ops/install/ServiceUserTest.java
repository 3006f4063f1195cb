package io.berth.ops.install;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceUserTest {
    private static final String USER = "nobody";

    @TempDir private Path directory;
    private final List<String> warnings = new ArrayList<>();
    private ServiceUser service;
    private Path data;

    @BeforeEach
    void createWorkerDirectory() throws IOException {
        service = new ServiceUser(USER, warnings::add);
        assumeTrue(service.isAvailable(), "this test needs root and the user nobody");
        data = Files.createDirectories(directory.resolve("data/code")).getParent();
    }

    @Test
    void shouldGiveAwayOnlyTheWorkersDirectoryAlsoThroughALinkOfRoot() throws IOException {
        assertTrue(
                service.giveWorkerDirectory(
                        Files.createSymbolicLink(directory.resolve("link"), data)));

        assertEquals(USER, owner(data));
        assertEquals("root", owner(data.resolve("code")));
        assertFalse(service.giveWorkerDirectory(data));
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"www", "sandboxes-w"})
    void shouldOnlyWarnAboutADirectoryThatRootUses(final String entry) throws IOException {
        Files.createDirectory(data.resolve(entry));

        assertFalse(service.giveWorkerDirectory(data));
        service.makeDirectory(data);

        assertEquals("root", owner(data));
        assertEquals(2, warnings.size());
    }

    @Test
    void shouldNotFollowALinkInADirectoryOfTheService() throws IOException {
        service.give(data);
        final Path target = Files.createDirectory(directory.resolve("target"));
        final Path link = Files.createSymbolicLink(data.resolve("functions"), target);

        service.give(link);
        service.giveWorkerDirectory(link);
        service.makeDirectory(link);
        service.makeDirectory(link.resolve("below"));

        assertEquals("root", owner(target));
        assertFalse(Files.exists(target.resolve("below")));
        assertEquals(4, warnings.size());
    }

    private static String owner(final Path path) throws IOException {
        return Files.getOwner(path).getName();
    }
}
