package io.berth.proof.demo;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.proof.load.LatencySummary;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.function.BooleanSupplier;

/** The floor of every call: one datagram over loopback to a thread that sleeps, and one back. */
final class RoundTripProbe implements AutoCloseable {
    private static final int LENGTH = 64;
    private static final int LIMIT_MS = 1_000;

    private final LatencySummary latencies = new LatencySummary();
    private final DatagramSocket echo;
    private final DatagramSocket caller;
    private final BackgroundThread thread =
            new BackgroundThread("berth-ping", 2 * LIMIT_MS, this::ping);
    private final long pauseMs;
    private final BooleanSupplier counts;

    /**
     * @param counts whether a round trip that has just ended is recorded.
     */
    RoundTripProbe(final long pauseMs, final BooleanSupplier counts) {
        this.pauseMs = pauseMs;
        this.counts = counts;
        try {
            echo = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            caller = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            caller.connect(echo.getLocalSocketAddress());
            echo.connect(caller.getLocalSocketAddress());
            caller.setSoTimeout(LIMIT_MS);
        } catch (final IOException ex) {
            throw new Failure("cannot open a UDP socket on loopback: " + Errors.reason(ex), ex);
        }
        BackgroundThread.daemon("berth-echo", this::echo).start();
        thread.start();
    }

    private void echo() {
        final DatagramPacket packet = new DatagramPacket(new byte[LENGTH], LENGTH);
        try {
            while (true) {
                echo.receive(packet);
                echo.send(packet);
            }
        } catch (final IOException closed) {
            // The probe has stopped.
        }
    }

    private void ping() {
        final DatagramPacket packet = new DatagramPacket(new byte[LENGTH], LENGTH);
        try {
            while (!thread.pause(pauseMs)) {
                final long startNs = System.nanoTime();
                caller.send(packet);
                caller.receive(packet);
                final long tookNs = System.nanoTime() - startNs;
                if (counts.getAsBoolean()) {
                    latencies.record(tookNs);
                }
            }
        } catch (final IOException lost) {
            // A late response would be taken for the next one, so the samples so far must do.
        }
    }

    /** Stops the probe, and returns its latencies. */
    LatencySummary finish() {
        close();
        return latencies;
    }

    @Override
    public void close() {
        thread.close();
        caller.close();
        echo.close();
    }
}
