package io.berth.node.group;

import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.MemberEndpoints;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Notices at once that another member's process has ended. It keeps a silent connection to that
 * member's control port, which is open for as long as the member runs, with or without links. The
 * member's kernel closes that connection, and refuses the next. A frozen process or a lost packet
 * does neither, and after a mere reset the next connection succeeds.
 */
final class ExitWatch implements AutoCloseable {
    private static final int CONNECT_MS = 1_000;

    /** Longer than the member keeps a silent connection, so that only a lost one times out. */
    private static final int SILENCE_MS = 15_000;

    private static final long PAUSE_MS = 250;

    /** The kernel may close the port last, and accept connections until then. */
    private static final int QUICK_ATTEMPTS = 3;

    private static final long BRIEF_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Supplier<String> address;
    private final Runnable onExit;
    private final BackgroundThread thread = new BackgroundThread("berth-exit-watch", 0, this::run);
    private volatile Socket socket;

    private enum End {
        CLOSED,
        REFUSED,
        UNKNOWN
    }

    /** Starts to watch the port that {@code address} names for each connection. */
    ExitWatch(final Supplier<String> address, final Runnable onExit) {
        this.address = address;
        this.onExit = onExit;
        thread.start();
    }

    private void run() {
        int attempts = 0;
        do {
            final long beganNs = System.nanoTime();
            final End end = hold();
            if (end == End.REFUSED && attempts > 0) {
                onExit.run();
            }
            // A port that closes every connection at once gets only a few before each pause.
            final boolean isNews =
                    socket.isConnected()
                            && (attempts == 0 || System.nanoTime() - beganNs > BRIEF_NS);
            attempts = end != End.CLOSED ? 0 : isNews ? QUICK_ATTEMPTS : Math.max(0, attempts - 1);
        } while (!thread.pause(attempts > 0 ? 0 : PAUSE_MS));
    }

    private End hold() {
        final String port = address.get();
        try (Socket opened = new Socket()) {
            socket = opened;
            if (thread.isStopped()) {
                return End.UNKNOWN;
            }
            opened.connect(
                    new InetSocketAddress(MemberEndpoints.host(port), MemberEndpoints.port(port)),
                    CONNECT_MS);
            // TCP can connect a socket to itself if the port is free and ephemeral.
            if (opened.getLocalSocketAddress().equals(opened.getRemoteSocketAddress())) {
                opened.setSoLinger(true, 0);
                return End.REFUSED;
            }
            opened.setSoTimeout(SILENCE_MS);
            opened.getInputStream().read();
            return End.CLOSED;
        } catch (final ConnectException refused) {
            return End.REFUSED;
        } catch (final SocketTimeoutException silent) {
            return End.UNKNOWN;
        } catch (final IOException reset) {
            return End.CLOSED;
        }
    }

    @Override
    public void close() {
        thread.close();
        CloseHelper.quietClose(socket);
    }
}
