package io.berth.isolation;

import io.berth.config.OpenJars;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Gives the worker sockets in the router's namespace, so that it needs no proxy to talk to guests.
 * A multithreaded process cannot enter a user namespace, so a helper starts there, creates the
 * sockets and sends the worker their descriptors. The helper exits with the worker. One thread.
 *
 * <p>The helper is a Perl script. On a host without Perl it is a JVM, which takes a hundred times
 * as long to start.
 */
final class SocketHandover implements AutoCloseable {
    private static final int BACKLOG = 4_096;
    private static final String NATIVE_DIRECTORY = "io.netty.native.workdir";
    private static final int LISTENER = 'L';
    private static final int CLIENT = 'C';

    /** Does what {@link #main} does, with the constants and structures of 64-bit Linux. */
    private static final String SCRIPT =
            """
            my ($sendmsg, $mailbox, $host, $port, $backlog) = @ARGV;
            my ($unix, $inet, $stream, $datagram, $nonblocking) = (1, 2, 1, 2, 2048);
            my ($sol_socket, $so_linger, $scm_rights) = (1, 13, 1);
            sub address { pack("S n C4 x8", $inet, $_[0], split(/[.]/, $host)) }
            socket(my $worker, $unix, $datagram, 0) or die "$!\\n";
            connect($worker, pack("S Z108", $unix, $mailbox)) or die "$!\\n";
            while (sysread(STDIN, my $kind, 1)) {
              socket(my $socket, $inet, $stream | $nonblocking, 0) or die "$!\\n";
              if ($kind eq "L") {
                bind($socket, address($port)) && listen($socket, $backlog) or die "$!\\n";
              } else {
                setsockopt($socket, $sol_socket, $so_linger, pack("i i", 1, 0)) or die "$!\\n";
                bind($socket, address(0)) or die "$!\\n";
              }
              my $vector = pack("P Q", $kind, 1);
              my $control = pack("Q i i i x4", 20, $sol_socket, $scm_rights, fileno($socket));
              my $message = pack("x16 P Q P Q x8", $vector, 1, $control, length($control));
              syscall($sendmsg, fileno($worker), $message, 0) == 1 or die "$!\\n";
              close($socket);
              syswrite(STDOUT, "\\0");
            }
            """;

    private final Socket mailbox = Socket.newSocketDomainDgram();
    private final Process sender;

    /**
     * @param enter the command prefix that enters the namespace.
     */
    SocketHandover(final List<String> enter, final Path address) throws IOException {
        try {
            Files.deleteIfExists(address);
            mailbox.bind(new DomainSocketAddress(address.toString()));
            final Optional<String> perl = Programs.find("perl");
            sender =
                    (perl.isPresent() ? inPerl(enter, perl.get(), address) : inJava(enter, address))
                            .start();
        } catch (final IOException failed) {
            mailbox.close();
            throw failed;
        }
    }

    private static ProcessBuilder inPerl(
            final List<String> enter, final String perl, final Path address) {
        return Programs.builder(
                Programs.with(
                        enter,
                        perl,
                        "-e",
                        SCRIPT,
                        SystemCalls.IS_ARM ? "211" : "46",
                        address.toString(),
                        Family.IPV4.router,
                        Integer.toString(Router.RUNTIME_API_PORT),
                        Integer.toString(BACKLOG)));
    }

    private static ProcessBuilder inJava(final List<String> enter, final Path address)
            throws IOException {
        final ProcessBuilder builder =
                Programs.builder(
                        Programs.with(
                                enter,
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx32m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:-UsePerfData",
                                "-D"
                                        + NATIVE_DIRECTORY
                                        + "="
                                        + System.getProperty(
                                                NATIVE_DIRECTORY,
                                                System.getProperty("java.io.tmpdir")),
                                SocketHandover.class.getName(),
                                address.toString()));
        builder.environment().put("CLASSPATH", OpenJars.classPath(address.resolveSibling("lib")));
        builder.environment().put("LC_ALL", "C.UTF-8");
        return builder;
    }

    /**
     * Runs in the helper JVM. For each byte of its input, it sends a socket to the Unix socket
     * named by the argument, and confirms that with a NUL.
     */
    public static void main(final String[] arguments) throws IOException {
        Epoll.ensureAvailability();
        final Socket toWorker = Socket.newSocketDomainDgram();
        toWorker.connect(new DomainSocketAddress(arguments[0]));
        final OutputStream confirmations = new FileOutputStream(FileDescriptor.out);
        for (int kind = System.in.read(); kind >= 0; kind = System.in.read()) {
            final Socket socket = Socket.newSocketStream();
            if (kind == LISTENER) {
                socket.bind(new InetSocketAddress(Family.IPV4.router, Router.RUNTIME_API_PORT));
                socket.listen(BACKLOG);
            } else {
                // All guests share the router's ports, so a closed socket must not keep one.
                socket.setSoLinger(0);
                socket.bind(new InetSocketAddress(Family.IPV4.router, 0));
            }
            toWorker.sendFd(socket.intValue());
            socket.close();
            confirmations.write(0);
        }
    }

    /** Returns the descriptor of the Runtime API's listener. */
    int listener() throws IOException {
        return receive(LISTENER, "the Runtime API");
    }

    /** Returns the descriptor of an unconnected socket that has the router's address. */
    int client() throws IOException {
        return receive(CLIENT, "the Telemetry API");
    }

    private int receive(final int kind, final String purpose) throws IOException {
        try {
            Programs.write(sender, Character.toString(kind));
            Programs.awaitReady(sender, sender.getInputStream());
            final int descriptor = mailbox.recvFd();
            if (descriptor <= 0) {
                throw new IOException("the helper sent none");
            }
            return descriptor;
        } catch (final IOException failed) {
            throw new IOException("no socket for " + purpose + ": " + failed.getMessage(), failed);
        }
    }

    @Override
    public void close() throws IOException {
        sender.destroyForcibly();
        mailbox.close();
    }
}
