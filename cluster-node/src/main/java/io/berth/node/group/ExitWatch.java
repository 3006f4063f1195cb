package io.berth.node.group;

import io.berth.concurrent.BackgroundThread;
import io.berth.node.group.ExitRule.End;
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
 * member's control port, which is open for as long as the member runs, with or without links.
 * {@link ExitRule} judges how the connections end.
 */
final class ExitWatch implements AutoCloseable {
    private static final int CONNECT_MS = 1_000;

    /** Longer than the member keeps a silent connection, so that only a lost one times out. */
    private static final int SILENCE_MS = 15_000;

    private final Supplier<String> address;
    private final Runnable onExit;
    private final BackgroundThread thread = new BackgroundThread("berth-exit-watch", 0, this::run);
    private volatile Socket socket;

    /** Starts to watch the port that {@code address} names for each connection. */
    ExitWatch(final Supplier<String> address, final Runnable onExit) {
        this.address = address;
        this.onExit = onExit;
        thread.start();
    }

    private void run() {
        final ExitRule rule = new ExitRule();
        do {
            final long beganNs = System.nanoTime();
            final End end = hold();
            final long heldMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
            if (rule.onEnd(end, socket.isConnected() ? heldMs : -1)) {
                onExit.run();
            }
        } while (!thread.pause(rule.pauseMs()));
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
