package io.berth.worker.process;

import io.berth.client.warmup.BlockingHttp;
import io.berth.isolation.CpuTime;
import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.isolation.GuestExtensions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;

/** Plays a runtime on a thread of the worker, for the warm-up. It runs no code of any tenant. */
final class ThreadGuest implements Guest {
    private static final String HEAD = " HTTP/1.1\r\nHost: berth\r\n";
    private static final String NEXT = "GET " + RuntimeConnection.NEXT + HEAD + "\r\n";
    private static final String RESULT =
            "/response" + HEAD + "Content-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";

    private final CompletableFuture<GuestEnd> end = new CompletableFuture<>();
    private final Socket socket = new Socket(Proxy.NO_PROXY);

    /** Serves calls until its connection closes. */
    void serve(final SocketAddress api) {
        try (BlockingHttp worker = new BlockingHttp(socket)) {
            socket.connect(api);
            worker.send(NEXT);
            while (true) {
                final String id =
                        BlockingHttp.valueAfter(
                                worker.receive(), "Lambda-Runtime-Aws-Request-Id: ");
                worker.send("POST " + RuntimeConnection.INVOCATION + id + RESULT + NEXT);
                worker.receive();
            }
        } catch (final IOException closed) {
            end.complete(new GuestEnd(GuestEnd.Cause.EXITED, 0));
        }
    }

    @Override
    public InputStream output() {
        return InputStream.nullInputStream();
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
