package io.berth.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginTest {
    private static final String SHOP = "https://git.test/acme/shop";

    @TempDir private Path dir;

    /** Returns the origin of the directory {@code backend}. Remotes are given as NAME=URL. */
    private Origin checkout(final String name, final String... remotes) throws IOException {
        final StringBuilder config = new StringBuilder("[core]\r\n\tbare = false\r\n");
        for (final String remote : remotes) {
            config.append(
                    "[remote \"%s\"]\r\n\tfetch = +refs/*\r\n\turl = %s\r\n"
                            .formatted((Object[]) remote.split("=", 2)));
        }
        Files.writeString(
                Files.createDirectories(dir.resolve(name + "/.git")).resolve("config"), config);
        return Origin.of(Files.createDirectories(dir.resolve(name + "/backend")));
    }

    @ParameterizedTest
    @CsvSource({
        "https://git.test/acme/shop, acme/shop",
        "https://job:hush@git.test:8443/Acme/Shop.git/, acme/shop",
        "git@work-alias:acme/shop.git, acme/shop",
        "ssh://git@git.test:22/acme/shop.git, acme/shop",
        "https://git.test/scm/acme/shop.git?token=hush, acme/shop",
        "https://acme@dev.azure.com/acme/web/_git/shop, acme/web/shop",
        "git@ssh.dev.azure.com:v3/acme/web/shop, acme/web/shop",
        "git@git.test:shop.git, git.test/shop",
        "https://job:hush@git.test/shop, git.test/shop"
    })
    void shouldNameARepositoryWithoutItsProtocolAndLogin(final String url, final String name)
            throws IOException {
        assertEquals(List.of(name + "/backend"), checkout("a", "origin=" + url).repositories());
    }

    @Test
    void shouldRecogniseAForkButNotAnotherCopyOfAStarterOrAnotherDirectory() throws IOException {
        final Origin fork = checkout("fork", "upstream=" + SHOP, "origin=git@git.test:ann/shop");
        assertTrue(fork.isSameProjectAs(checkout("main", "origin=" + SHOP)));
        assertFalse(
                fork.isSameProjectAs(
                        checkout("blog", "upstream=" + SHOP, "origin=git@git.test:ann/blog")));
        assertFalse(fork.isSameProjectAs(Origin.of(dir.resolve("fork"))));
    }

    @Test
    void shouldTellTwoRepositoriesApartThatACiJobChecksOutInOneDirectory() throws IOException {
        assertFalse(
                checkout("job", "origin=" + SHOP)
                        .isSameProjectAs(checkout("job", "origin=" + SHOP + "-blog")));
    }

    @Test
    void shouldFollowLocalClonesAndLinkedWorkTrees() throws IOException {
        final Origin first = checkout("first");
        assertTrue(first.isSameProjectAs(checkout("clone", "origin=" + dir.resolve("first"))));
        assertFalse(first.isSameProjectAs(checkout("other")));

        final Origin main = checkout("main", "origin=" + SHOP);
        final Path linked = Files.createDirectories(dir.resolve("main/.git/worktrees/fix"));
        Files.writeString(linked.resolve("commondir"), "../..\n");
        final Path project = Files.createDirectories(dir.resolve("fix/backend"));
        Files.writeString(project.resolveSibling(".git"), "gitdir: " + linked + '\n');
        assertEquals(main.repositories(), Origin.of(project).repositories());
    }
}
