package io.berth.isolation;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Gives the worker a listening socket in the router's namespace, so that calls need no proxy. A
 * multithreaded process cannot enter a user namespace, so a short-lived JVM starts there, creates
 * the socket and sends the worker its descriptor.
 */
final class ListenerHandover implements AutoCloseable {
    private static final int BACKLOG = 4_096;
    private static final String NATIVE_DIRECTORY = "io.netty.native.workdir";

    private final Socket mailbox = Socket.newSocketDomainDgram();
    private final Process sender;

    /**
     * @param enter the command prefix that enters the namespace.
     */
    ListenerHandover(final List<String> enter, final Path address) throws IOException {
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
                                    ListenerHandover.class.getName(),
                                    address.toString()));
            builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
            builder.environment().put("LC_ALL", "C.UTF-8");
            sender = builder.start();
        } catch (final IOException failed) {
            mailbox.close();
            throw failed;
        }
    }

    /** Runs in the helper JVM, and sends the listener to the Unix socket named by the argument. */
    public static void main(final String[] arguments) throws IOException {
        Epoll.ensureAvailability();
        final Socket listener = Socket.newSocketStream();
        listener.bind(new InetSocketAddress(Family.IPV4.router, Router.RUNTIME_API_PORT));
        listener.listen(BACKLOG);
        final Socket toWorker = Socket.newSocketDomainDgram();
        toWorker.connect(new DomainSocketAddress(arguments[0]));
        toWorker.sendFd(listener.intValue());
    }

    /** Waits for the helper JVM, and returns the listener's file descriptor. */
    int receive() throws IOException {
        Programs.awaitExit(sender, TimeUnit.SECONDS.toMillis(Programs.PATIENCE_SECONDS));
        final int descriptor = mailbox.recvFd();
        if (descriptor <= 0) {
            throw new IOException(
                    "no socket for the Runtime API: " + Programs.said(sender.getInputStream()));
        }
        return descriptor;
    }

    @Override
    public void close() throws IOException {
        sender.destroyForcibly();
        mailbox.close();
    }
}
