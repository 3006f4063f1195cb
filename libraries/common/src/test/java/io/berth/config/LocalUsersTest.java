package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The addresses in these tables have the byte order of x86-64 and arm64. */
class LocalUsersTest {
    private static final InetSocketAddress SERVER = new InetSocketAddress("127.0.0.1", 0x2328);
    private static final InetSocketAddress PEER = new InetSocketAddress("127.0.0.1", 0xA000);
    private static final String MAPPED = "0000000000000000FFFF00000100007F";

    @TempDir private Path tables;

    @ParameterizedTest
    @CsvSource({
        "tcp,  0100007F:A000, 0100007F:2328, 1000, 77, true",
        "tcp,  0100007F:A000, 0100007F:2328, 0,    77, true",
        "tcp6, " + MAPPED + ":A000, " + MAPPED + ":2328, 1000, 77, true",
        "tcp,  0100007F:A000, 0100007F:2328, 1001, 77, false",
        // A closed socket, the server's own end, and the owner's other connections.
        "tcp,  0100007F:A000, 0100007F:2328, 0,    0,  false",
        "tcp,  0100007F:2328, 0100007F:A000, 1000, 77, false",
        "tcp,  0100007F:A000, 0100007F:0016, 1000, 77, false",
        "tcp,  0200007F:A000, 0100007F:2328, 1000, 77, false"
    })
    void shouldServeAConnectionOnlyIfAnAdmittedUserHoldsItsOtherEnd(
            final String table,
            final String local,
            final String remote,
            final long user,
            final long inode,
            final boolean isServed)
            throws IOException {
        write(table, row(local, remote, user, inode));

        assertEquals(isServed, users().admits(SERVER, PEER).join());
    }

    @Test
    void shouldSendDatagramsOnlyWhereNoOtherUserReceivesThem() throws IOException {
        assertFalse(users().receivesAt(PEER).join());

        write("udp", row("00000000:A000", "00000000:0000", 1000, 77));
        assertTrue(users().receivesAt(PEER).join());
        assertFalse(users().receivesAt(new InetSocketAddress("192.0.2.1", PEER.getPort())).join());

        write("udp6", row(MAPPED + ":A000", MAPPED + ":2328", 1001, 78));
        assertFalse(users().receivesAt(PEER).join());
    }

    @Test
    void shouldFindItsOwnUserInTheKernelsTables() throws IOException {
        final InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort());
                Socket accepted = server.accept()) {
            assertTrue(client.isConnected());
            assertTrue(LocalUsers.parse("").admits(accepted));
            assertFalse(new LocalUsers(Path.of("/proc/net"), Set.of(), false).admits(accepted));
        }
    }

    private LocalUsers users() {
        return new LocalUsers(tables, Set.of(0L, 1000L), true);
    }

    private void write(final String table, final String row) throws IOException {
        Files.write(tables.resolve(table), List.of("  sl  local_address rem_address", row));
    }

    private static String row(
            final String local, final String remote, final long user, final long inode) {
        return "   0: %s %s 01 00000000:00000000 00:00000000 00000000 %5s        0 %s 1"
                .formatted(local, remote, user, inode);
    }
}
