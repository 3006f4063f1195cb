package io.berth.isolation;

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

/**
 * Gives the worker sockets in the router's namespace, so that it needs no proxy to talk to guests.
 * A multithreaded process cannot enter a user namespace, so a helper JVM starts there, creates the
 * sockets and sends the worker their descriptors. The helper exits with the worker. One thread.
 */
final class SocketHandover implements AutoCloseable {
    private static final int BACKLOG = 4_096;
    private static final String NATIVE_DIRECTORY = "io.netty.native.workdir";
    private static final int LISTENER = 'L';
    private static final int CLIENT = 'C';

    private final Socket mailbox = Socket.newSocketDomainDgram();
    private final Process sender;

    /**
     * @param enter the command prefix that enters the namespace.
     */
    SocketHandover(final List<String> enter, final Path address) throws IOException {
        try {
            Files.deleteIfExists(address);
            mailbox.bind(new DomainSocketAddress(address.toString()));
            final ProcessBuilder builder =
                    Programs.builder(
                            Programs.with(
                                    enter,
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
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
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.environment().put("LC_ALL", "C.UTF-8");
            sender = builder.start();
        } catch (final IOException failed) {
            mailbox.close();
            throw failed;
        }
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
