package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The client of berth-tmp.service, which creates file systems for a worker that is not root.
 * Attaching one takes only the rights that the worker has in its own user namespace. The
 * distribution's tmp-service.pl describes the protocol.
 */
final class TmpService implements TmpSource {
    /** Holds the service's socket and images. */
    static final Path DIRECTORY = Path.of("/var/lib/berth-tmp");

    private static final Path SOCKET = DIRECTORY.resolve("socket");

    /** Uses numbers, because loading Perl's modules would take longer than all the rest. */
    private static final String CLIENT =
            """
            my ($recvmsg, $socket, $megabytes, $target) = @ARGV;
            my ($unix, $seqpacket, $move_mount, $cwd, $empty_path, $empty) = (1, 5, 429, -100, 4, "");
            $SIG{ALRM} = sub { die "berth-tmp.service does not respond\\n" };
            alarm 20;
            socket(S, $unix, $seqpacket, 0) && connect(S, pack("S Z*", $unix, $socket))
                && syswrite(S, $megabytes) or die "berth-tmp.service cannot be reached: $!\\n";
            my ($text, $rights) = ("\\0" x 256, "\\0" x 24);
            my $vector = pack("P Q", $text, 256);
            my $message = pack("x16 P Q P Q x8", $vector, 1, $rights, 24);
            syscall($recvmsg + 0, fileno(S), $message, 0) > 0 or die "berth-tmp.service gave no response\\n";
            my $mount = unpack("x16 i", $rights) or die unpack("Z*", $text);
            syscall($move_mount, $mount, $empty, $cwd, $target, $empty_path) == 0 or die "$!\\n";
            """;

    private static final String RECVMSG = SystemCalls.IS_ARM ? "212" : "47";

    private final String perl = Programs.require("perl", "perl-base");

    /**
     * @param directory serves as the mount point of a trial, which no other process sees.
     * @throws IOException if the service provides no file system to this user.
     */
    TmpService(final Path directory) throws IOException {
        if (!Files.isWritable(SOCKET)) {
            throw new IOException("berth-tmp.service is not running for this user");
        }
        Programs.run(
                List.of(
                        Programs.require("unshare", "util-linux"),
                        "--user",
                        "--map-root-user",
                        "--mount",
                        Programs.SHELL,
                        "-c",
                        mountScript(GuestSpec.DEFAULT_TMP_MB, directory)),
                "");
    }

    @Override
    public String mountScript(final int megabytes, final Path mountPoint) {
        return Programs.line(
                List.of(
                        perl,
                        "-e",
                        CLIENT,
                        RECVMSG,
                        SOCKET.toString(),
                        Integer.toString(megabytes),
                        mountPoint.toString()));
    }
}
