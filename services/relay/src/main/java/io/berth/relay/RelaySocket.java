package io.berth.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.ProcessProperties;
import io.berth.config.RelaySetting;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.agrona.CloseHelper;

/** A connection on the Unix domain socket of a relay. A message is a verb with its arguments. */
final class RelaySocket implements AutoCloseable {
    /** Asks the relay to start a front end. */
    static final String HOST = "host";

    /** Asks the relay to stop its front end. */
    static final String STOP = "stop";

    /** The front end serves elsewhere now, so the relay stops its own without notice. */
    static final String MOVED = "moved";

    /** The front end cannot share the process, for the reason that follows. */
    static final String REFUSED = "refused";

    static final String LISTENS = "listens";
    static final String LOG = "log";

    /** The worker is about to stop, so the front end needs another process. */
    static final String LEAVE = "leave";

    /** The front end has ended with the exit code that follows. */
    static final String ENDED = "ended";

    /** Stands for a message when the other side has gone. */
    static final String CLOSED = "closed";

    private static final int MAX_BYTES = 1 << 20;

    /** The kernel's limit for the path of a socket is 104 to 108 bytes. */
    private static final int MAX_PATH_BYTES = 100;

    private final SocketChannel channel;

    private interface Opener<T> {
        T open(UnixDomainSocketAddress address) throws IOException;
    }

    RelaySocket(final SocketChannel channel) {
        this.channel = channel;
    }

    /** Returns the socket that a settings file names, or null. */
    static Path namedIn(final Path settings) {
        return RelaySetting.read(ProcessProperties.load(settings));
    }

    static RelaySocket connect(final Path file) throws IOException {
        return new RelaySocket(open(file, SocketChannel::open));
    }

    /** Listens at the file, unless another relay does. */
    static ServerSocketChannel listen(final Path file) throws IOException {
        if (isServed(file)) {
            throw new IOException("another worker uses it");
        }
        if (Files.isRegularFile(file) || Files.isDirectory(file)) {
            throw new IOException("it exists and is not a socket");
        }
        Files.deleteIfExists(file);
        final ServerSocketChannel server =
                open(
                        file,
                        address ->
                                ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                                        .bind(address));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return server;
    }

    private static boolean isServed(final Path file) {
        try (RelaySocket ignored = connect(file)) {
            return true;
        } catch (final IOException nobody) {
            return false;
        }
    }

    /** Reaches a file with a long path through a temporary link to its directory. */
    private static <T> T open(final Path file, final Opener<T> opener) throws IOException {
        if (file.toString().getBytes(UTF_8).length <= MAX_PATH_BYTES) {
            return opener.open(UnixDomainSocketAddress.of(file));
        }
        final Path directory = Files.createTempDirectory(Path.of("/tmp"), "berth-relay-");
        final Path link = directory.resolve("link");
        try {
            Files.createSymbolicLink(link, file.toAbsolutePath().getParent());
            return opener.open(UnixDomainSocketAddress.of(link.resolve(file.getFileName())));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(directory);
        }
    }

    /** Sends a message. If the other side has gone, {@link #receive} reports that. */
    synchronized void send(final String... words) {
        final byte[] text = String.join("\0", words).getBytes(UTF_8);
        final int length = Math.min(text.length, MAX_BYTES);
        final ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .put(text, 0, length)
                        .flip();
        try {
            while (frame.hasRemaining()) {
                channel.write(frame);
            }
        } catch (final IOException gone) {
            close();
        }
    }

    /** Waits for the next message. */
    List<String> receive() {
        try {
            final int length = read(Integer.BYTES).getInt(0);
            return length < 0 || length > MAX_BYTES
                    ? List.of(CLOSED)
                    : List.of(new String(read(length).array(), UTF_8).split("\0", -1));
        } catch (final IOException gone) {
            return List.of(CLOSED);
        }
    }

    private ByteBuffer read(final int length) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes) < 0) {
                throw new IOException("the connection has ended");
            }
        }
        return bytes;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(channel);
    }
}
