package io.berth.worker.process;

import io.berth.client.warmup.BlockingHttp;
import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.isolation.GuestExtensions;
import io.berth.kernel.CpuTime;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;

/** Plays a runtime on a thread of the worker, for the warm-up. It runs no code of any tenant. */
final class ThreadGuest implements Guest {
    private static final String HEAD = " HTTP/1.1\r\nHost: berth\r\n";
    private static final String NEXT = "GET " + RuntimeConnection.NEXT + HEAD + "\r\n";
    private static final String RESULT =
            "/response" + HEAD + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";

    private static final String AHEAD = "Berth-Ahead: ";

    private final CompletableFuture<GuestEnd> end = new CompletableFuture<>();
    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final Marks marks = new Marks();

    /** Serves calls until its connection closes. */
    void serve(final SocketAddress api) {
        try (BlockingHttp worker = new BlockingHttp(socket)) {
            socket.connect(api);
            worker.send(
                    NEXT.replace("Host", "Berth-Clock: " + System.nanoTime() / 1_000 + "\r\nHost"));
            String event = nextEvent(worker);
            for (int calls = 0; ; calls++) {
                final boolean isMarked = worker.holds(AHEAD) && calls % 4 != 0;
                if (!isMarked) {
                    final String id =
                            BlockingHttp.valueAfter(event, "Lambda-Runtime-Aws-Request-Id: ");
                    worker.send("POST " + RuntimeConnection.INVOCATION + id + RESULT + NEXT);
                }
                event = claim(worker, nextEvent(worker), isMarked ? "{}" : "");
            }

        } catch (final IOException closed) {
            end.complete(new GuestEnd(GuestEnd.Cause.EXITED, 0));
        }
    }

    private static String nextEvent(final BlockingHttp worker) throws IOException {
        String response = worker.receive();
        while (!response.startsWith("HTTP/1.1 200")) {
            response = worker.receive();
        }
        return response;
    }

    /** Returns the event to run, which is another one if this one was sent ahead and is late. */
    private String claim(final BlockingHttp worker, final String event, final String result)
            throws IOException {
        String next = event;
        if (event.contains(AHEAD)) {
            final String[] terms = BlockingHttp.valueAfter(event, AHEAD).split(" ");
            marks.print("\0\u001e" + terms[0] + ' ' + result.length() + '\n' + result);
            if (System.nanoTime() / 1_000 >= Long.parseLong(terms[1])) {
                worker.send(
                        "POST /berth/dropped"
                                + HEAD
                                + "Content-Length: "
                                + terms[0].length()
                                + "\r\n\r\n"
                                + terms[0]);
                while (next.contains(AHEAD)) {
                    next = nextEvent(worker);
                }
            }
        }
        return next;
    }

    /** The guest's output, which has nothing but marks. */
    private static final class Marks extends ByteArrayInputStream {
        Marks() {
            super(new byte[4 << 10], 0, 0);
        }

        synchronized void print(final String mark) {
            if (pos == count) {
                pos = 0;
                count = 0;
            }
            final byte[] bytes = mark.getBytes(StandardCharsets.ISO_8859_1);
            System.arraycopy(bytes, 0, buf, count, bytes.length);
            count += bytes.length;
        }
    }

    @Override
    public InputStream output() {
        return marks;
    }

    @Override
    public CompletableFuture<GuestEnd> end() {
        return end;
    }

    @Override
    public void kill() {
        CloseHelper.quietClose(socket);
    }

    @Override
    public void terminateRuntime() {
        kill();
    }

    @Override
    public void killRuntime() {
        kill();
    }

    @Override
    public GuestExtensions extensions() {
        return null;
    }

    @Override
    public boolean hasOwnPorts() {
        return false;
    }

    @Override
    public CompletableFuture<Channel> connect(final int port, final ChannelHandler handler) {
        return CompletableFuture.failedFuture(new IOException("this guest has no ports"));
    }

    @Override
    public void freeze() {}

    @Override
    public void thaw() {}

    @Override
    public boolean isFrozen() {
        return false;
    }

    @Override
    public CpuTime cpuTime() {
        return CpuTime.ZERO;
    }

    @Override
    public long peakMemoryBytes() {
        return 0;
    }
}
