package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.code.CodeClient;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.node.TestCluster;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.storage.Sha256;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The stores of three nodes behind their control services, and their client. No cell runs. */
@Timeout(120)
class CodeRoutesTest {
    private static final byte[] DOCUMENT = {1, 2, 3};
    private static final CodeKey KEY = new CodeKey("a b&c", Sha256.of(DOCUMENT));

    @TempDir private Path dir;
    private final List<ControlServer> servers = new ArrayList<>();
    private final List<CodeStore> stores = new ArrayList<>();
    private TestCluster cell;
    private volatile long quotaMb;

    private void serve(final int nodes, final AccessList keys) throws IOException {
        cell = new TestCluster(dir, nodes);
        for (int id = 0; id < nodes; id++) {
            final NodeConfiguration node = cell.configuration(id);
            Files.createDirectories(node.nodeDir());
            stores.add(
                    new CodeStore(
                            node.nodeDir().resolve("code"),
                            4 << 20,
                            () -> 1L << 30,
                            System::nanoTime,
                            line -> {}));
            servers.add(
                    new ControlServer(node, new NodeAccess(node, line -> {}), line -> {}, null));
            new CodeRoutes(node, stores.get(id), tenant -> quotaMb).addTo(servers.get(id));
            final NodeAccess access = new NodeAccess(node, line -> {});
            access.view().list(keys);
            access.keep(keys);
            servers.get(id).admitBy(access);
        }
    }

    @AfterEach
    void stop() {
        servers.forEach(ControlServer::close);
    }

    private String address(final int node) {
        return cell.configuration(node).self().ingress();
    }

    private CodeClient as(final Identity identity) {
        return new CodeClient(address(0), () -> identity);
    }

    private Path storeAt(final int node) throws IOException {
        stores.get(node).write(KEY, stores.get(node).offer(KEY, DOCUMENT.length), 0, DOCUMENT);
        return CodeStore.filesOf(cell.configuration(node).nodeDir()).get(0);
    }

    private static int status(final Executable request) {
        return assertThrows(ControlException.class, request).status();
    }

    @Test
    void shouldNeedAMajorityOfAllNodesHoweverTheyAreNamed() throws IOException {
        serve(3, AccessList.OPEN);
        servers.get(2).close();
        final byte[] noise = new byte[1_200_000];
        new Random(1).nextBytes(noise);
        final Path file = Files.write(dir.resolve("noise"), noise);
        final String digest = Sha256.of(noise);

        as(null).put("shop", digest, file);

        assertTrue(stores.get(1).has(new CodeKey("shop", digest)));
        servers.get(1).close();
        final CodeClient twice =
                new CodeClient(
                        address(1) + "," + address(0) + "," + address(0).replace(":", ":0"),
                        () -> null);
        final String line =
                assertThrows(IOException.class, () -> twice.put("shop", DOCUMENT)).getMessage();
        assertTrue(line.startsWith("only 1 of 3 nodes") && line.contains(address(2)), line);
        twice.download("shop", digest, dir.resolve("back"));
        assertEquals(-1, Files.mismatch(file, dir.resolve("back")));
    }

    @Test
    void shouldNotStoreAPieceThatWasChangedInTransit() throws IOException {
        serve(1, AccessList.OPEN);
        final String piece =
                ControlChannel.request(
                        CodeClient.PIECE,
                        "tenant",
                        KEY.tenant(),
                        "digest",
                        KEY.digest(),
                        "upload",
                        stores.get(0).offer(KEY, DOCUMENT.length),
                        "offset",
                        0);
        final ControlChannel node = new ControlChannel(address(0), () -> null);
        final ControlChannel.Body changed =
                new ControlChannel.Body(new byte[] {1, 2, 4}, KEY.digest());

        final String line =
                assertThrows(ControlException.class, () -> node.send(piece, changed, 10_000))
                        .getMessage();

        assertTrue(line.contains("different digest"), line);
        assertTrue(stores.get(0).isEmpty());
    }

    @Test
    void shouldBlameNoNodeForAFileThatItCannotWrite() throws IOException {
        final Path full = Path.of("/dev/full");
        assumeTrue(Files.exists(full), "the host has no /dev/full");
        serve(1, AccessList.OPEN);
        storeAt(0);
        final FileSystemException failure =
                assertThrows(
                        FileSystemException.class,
                        () -> as(null).download(KEY.tenant(), KEY.digest(), full));
        assertEquals(full.toString(), failure.getFile());
    }

    @Test
    void shouldFindTheOneSoundCopy() throws IOException {
        serve(3, AccessList.OPEN);
        Files.writeString(storeAt(0), "rot");
        storeAt(2);

        stores.get(1).fetch(KEY, as(null));

        assertFalse(stores.get(0).has(KEY));
        servers.get(2).close();
        assertArrayEquals(DOCUMENT, as(null).get(KEY.tenant(), KEY.digest()));
    }

    @Test
    void shouldLetEachRoleReachOnlyItsOwn() throws IOException {
        final Identity owner = Identity.generate();
        final Identity neighbour = Identity.generate();
        final Identity caller = Identity.generate();
        final Identity worker = Identity.generate();
        serve(
                1,
                AccessList.OPEN
                        .add(Grant.of("op", Identity.generate().publicKey(), KeyRole.OPERATOR))
                        .add(Grant.of("o", owner.publicKey(), KeyRole.OWNER, KEY.tenant()))
                        .add(Grant.of("n", neighbour.publicKey(), KeyRole.OWNER, "other"))
                        .add(Grant.of("c", caller.publicKey(), KeyRole.CALLER, KEY.tenant()))
                        .add(Grant.of("w", worker.publicKey(), KeyRole.WORKER))
                        .require(true));

        as(owner).put(KEY.tenant(), DOCUMENT);

        for (final Identity reader : List.of(owner, worker)) {
            assertArrayEquals(DOCUMENT, as(reader).get(KEY.tenant(), KEY.digest()));
        }
        for (final Identity other : Arrays.asList(neighbour, caller, Identity.generate(), null)) {
            assertEquals(403, status(() -> as(other).get(KEY.tenant(), KEY.digest())));
            assertEquals(403, status(() -> as(other).put(KEY.tenant(), DOCUMENT)));
        }
        assertEquals(403, status(() -> as(worker).put(KEY.tenant(), DOCUMENT)));
        assertEquals(404, status(() -> as(neighbour).get("other", KEY.digest())));
    }

    @Test
    void shouldAskABusyNodeAgain() throws IOException {
        serve(1, AccessList.OPEN);
        for (final String path : List.of(CodeClient.PIECE, CodeClient.GET)) {
            servers.get(0)
                    .route(
                            path,
                            request -> {
                                new CodeRoutes(cell.configuration(0), stores.get(0), tenant -> 0)
                                        .addTo(servers.get(0));
                                throw new ControlException(ControlException.BUSY, "not yet");
                            });
            assertArrayEquals(DOCUMENT, as(null).get("shop", as(null).put("shop", DOCUMENT)));
        }
    }

    @Test
    void shouldGiveUpOnANodeThatReadsNothing() throws IOException {
        try (ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final ControlChannel channel =
                    new ControlChannel("127.0.0.1:" + deaf.getLocalPort(), () -> null);

            assertThrows(IOException.class, () -> channel.open("/any", new byte[16 << 20], 100));
        }
    }

    @Test
    void shouldRefuseCodeButNotSettingsAboveTheQuotaOfItsTenant() throws IOException {
        serve(3, AccessList.OPEN);
        quotaMb = 1;
        final byte[] noise = new byte[1_200_000];
        new Random(1).nextBytes(noise);
        final Path file = Files.write(dir.resolve("noise"), noise);
        final String digest = Sha256.of(noise);

        final ControlException refusal =
                assertThrows(ControlException.class, () -> as(null).put("shop", digest, file));
        assertEquals(ControlException.FULL, refusal.status());
        assertTrue(refusal.getMessage().contains("its quota of 1 MB"), refusal.getMessage());
        assertEquals(List.of(), CodeStore.filesOf(cell.configuration(0).nodeDir()));

        quotaMb = 2;
        as(null).put("shop", digest, file);
        quotaMb = 1;
        assertEquals(KEY.digest(), as(null).put("shop", DOCUMENT));
    }
}
