package io.berth.isolation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What guests reach on a host that is made up: namespaces with no way out and no default route. */
@Tag("long")
class GuestNetworkTest {
    private static final String HOST =
            """
            ip -batch - <<END
            link set lo up
            link add lan type veth peer name switch
            link set switch up
            link set lan up
            address add 198.51.100.1/24 dev lan
            address add 2001:db8::1/64 dev lan nodad
            address add fe80::1/64 dev lan nodad
            route add local 203.0.113.0/24 dev lo
            route add local 169.254.7.7 dev lo
            END
            echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start
            mount -n --bind %s /etc/resolv.conf
            mount -n -t tmpfs none /mnt
            mount -n --make-shared /mnt
            mkdir /mnt/kept
            mount -n -t tmpfs none /mnt/kept
            %s %s
            mountpoint /mnt/kept
            """;

    /** A user as the launcher sees one: not root, and without capabilities. */
    private static final String AS_USER = "unshare --map-user=1000 --map-group=1000";

    @ParameterizedTest
    @CsvSource({"slirp4netns,true", "slirp4netns,false", "pasta,true", "pasta,false"})
    void shouldReachTheNetworkButNotTheCell(
            final String uplink, final boolean asRoot, @TempDir final Path directory)
            throws IOException {
        check(LauncherKind.BUBBLEWRAP, uplink, asRoot, directory);
    }

    static void check(
            final LauncherKind kind,
            final String uplink,
            final boolean asRoot,
            final Path directory)
            throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can make up a host");
        Scripts.assumeHostCan(kind);
        Scripts.assumePrograms(uplink, "nft", "socat");
        final Path resolver =
                Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.53\n");
        final List<String> checks =
                Scripts.java(
                        MadeUpHost.class,
                        directory.toString(),
                        uplink,
                        kind.toString(),
                        MicroVms.GUEST.toString());

        Programs.linesOf(
                List.of(
                        "timeout",
                        "--signal=KILL",
                        kind == LauncherKind.MICROVM ? "800" : "60",
                        "unshare",
                        "--net",
                        "--pid",
                        "--mount-proc",
                        "--kill-child",
                        "sh",
                        "-ec",
                        HOST.formatted(
                                Programs.quote(resolver),
                                asRoot ? "" : AS_USER,
                                Programs.line(checks))));
    }
}
