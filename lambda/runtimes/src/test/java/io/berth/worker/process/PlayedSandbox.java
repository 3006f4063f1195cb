package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.isolation.GuestExtensions;
import io.berth.kernel.CpuTime;
import io.berth.manifest.LogSettings;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.HostDriver.Call;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A session whose guest and clock the test plays. */
abstract class PlayedSandbox implements Guest, ActiveSandbox {
    static final String ROUTE = "/2018-06-01/runtime/";
    static final String NEXT = "GET " + ROUTE + "invocation/next HTTP/1.1\r\n\r\n";
    static final String RESPONSE = "invocation/the-id/response";
    private static final long STEP_MS = 5;

    final EmbeddedChannel loop = new EmbeddedChannel();
    final Semaphore longHeads = new Semaphore(1);
    final Semaphore telemetryBytes = new Semaphore(Telemetry.POOL_BYTES);
    final HostDriver driver = new HostDriver(this::launch, logs());
    final Pipe runtimeOutput = new Pipe();
    final Pipe extensionOutput = new Pipe();

    /** What the session has done to the guest's processes and ports. */
    final List<String> actions = new ArrayList<>();

    CompletableFuture<GuestEnd> end;
    RuntimeSession session;
    boolean isHandler;
    List<String> programs = List.of();
    LogSettings logging = LogSettings.TEXT;
    boolean hasOwnPorts = true;
    boolean isListening = true;
    boolean isFrozen;
    Executor freezer = Runnable::run;
    Box box;
    EmbeddedChannel runtime;

    /** The newest connection to a port of the guest. */
    EmbeddedChannel listener;

    private List<CompletableFuture<GuestEnd>> exits;

    static final class Pipe extends ByteArrayInputStream {
        Pipe() {
            super(new byte[0]);
        }

        void print(final String text) {
            buf = (new String(readAllBytes(), UTF_8) + text).getBytes(UTF_8);
            pos = 0;
            count = buf.length;
        }
    }

    /** Returns logs that write no file, but keep tails. */
    private static FunctionLogs logs() {
        return new FunctionLogs(Path.of("/dev/null/logs"));
    }

    void start() {
        loop.freezeTime();
        box = driver.start(SandboxKind.PROCESS, "", 1);
        runtime = connect();
    }

    Call deliver() {
        ask(runtime, NEXT);
        final Call call = box.started().call(0, "event", TAIL);
        assertHas(read(runtime), "the-id");
        return call;
    }

    static String post(final String route, final String headers, final String body) {
        return "POST "
                + ROUTE
                + route
                + " HTTP/1.1\r\n"
                + headers
                + "Content-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    /** Registers an extension for events such as {@code "INVOKE"}, and returns its identifier. */
    String register(final String name, final String events) {
        final String answer = tryToRegister(name, events);
        assertHas(answer, " 200 ");
        return answer.replaceFirst("(?s).*Lambda-Extension-Identifier: (\\S+).*", "$1");
    }

    String tryToRegister(final String name, final String events) {
        return request(
                "POST /2020-01-01/extension/register",
                "Lambda-Extension-Name: " + name,
                "{\"events\":[" + events + "]}");
    }

    /** Asks for an extension's next event, and returns the connection on which it will come. */
    EmbeddedChannel poll(final String id) {
        final EmbeddedChannel channel = connect();
        channel.writeInbound(
                Unpooled.copiedBuffer(
                        "GET /2020-01-01/extension/event/next HTTP/1.1\r\nConnection: close\r\nLambda-Extension-Identifier: "
                                + id
                                + "\r\n\r\n",
                        ISO_8859_1));
        driver.poll();
        return channel;
    }

    String request(final String route, final String header, final String body) {
        return ask(
                connect(),
                route
                        + " HTTP/1.1\r\nConnection: close\r\n"
                        + header
                        + "\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);
    }

    /** Lets program 0, the runtime, or an extension exit. */
    void exit(final int program, final int status) {
        exits.get(program).complete(new GuestEnd(GuestEnd.Cause.EXITED, status));
        pass(0);
    }

    /** Lets time pass in steps, so that timers which are set meanwhile fire too. */
    void elapse(final long ms) {
        for (long left = ms; left > 0; left -= STEP_MS) {
            pass(Math.min(left, STEP_MS));
        }
    }

    EmbeddedChannel connect() {
        final EmbeddedChannel channel = new EmbeddedChannel();
        RuntimeConnection.serve(session, channel, longHeads);
        return channel;
    }

    String ask(final EmbeddedChannel channel, final String request) {
        channel.writeInbound(Unpooled.copiedBuffer(request, ISO_8859_1));
        driver.poll();
        return read(channel);
    }

    static String read(final EmbeddedChannel channel) {
        channel.runPendingTasks();
        final StringBuilder answer = new StringBuilder();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            answer.append(part.toString(ISO_8859_1));
            part.release();
        }
        return answer.toString();
    }

    void pass(final long ms) {
        loop.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        loop.runScheduledPendingTasks();
        loop.runPendingTasks();
        loop.checkException();
        driver.poll();
    }

    private ActiveSandbox launch(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog log) {
        end = new CompletableFuture<>();
        exits =
                Stream.generate(CompletableFuture<GuestEnd>::new)
                        .limit(programs.size() + 1)
                        .toList();
        session =
                new RuntimeSession(
                        spec,
                        new FunctionTraits(
                                isHandler,
                                "f.h",
                                programs,
                                logging,
                                FunctionTraits.ON_DEMAND,
                                InvokedArns.DEFAULT,
                                true),
                        notices,
                        log,
                        new SessionResources(
                                loop.eventLoop(), task -> freezer.execute(task), telemetryBytes),
                        0);
        session.launched(this, end -> CompletableFuture.completedFuture(null));
        return this;
    }

    @Override
    public void run(final Run run) {
        session.run(run);
    }

    @Override
    public void interrupt(final Run run) {
        session.interrupt(run);
    }

    @Override
    public void stop() {
        session.stop();
    }

    @Override
    public InputStream output() {
        return runtimeOutput;
    }

    @Override
    public CompletableFuture<GuestEnd> end() {
        return end;
    }

    @Override
    public void kill() {
        end.complete(new GuestEnd(GuestEnd.Cause.KILLED, 9));
    }

    @Override
    public void terminateRuntime() {
        actions.add(isFrozen ? "TERM while frozen" : "TERM");
    }

    @Override
    public void killRuntime() {
        actions.add("KILL");
    }

    @Override
    public GuestExtensions extensions() {
        return programs.isEmpty()
                ? null
                : new GuestExtensions() {
                    @Override
                    public InputStream output() {
                        return extensionOutput;
                    }

                    @Override
                    public void startRuntime() {
                        actions.add("start");
                    }

                    @Override
                    public CompletableFuture<GuestEnd> runtimeExit() {
                        return exits.get(0);
                    }

                    @Override
                    public CompletableFuture<GuestEnd> exit(final int index) {
                        return exits.get(index + 1);
                    }
                };
    }

    @Override
    public boolean hasOwnPorts() {
        return hasOwnPorts;
    }

    @Override
    public CompletableFuture<Channel> connect(final int port, final ChannelHandler handler) {
        actions.add("connect " + port);
        if (!isListening) {
            return CompletableFuture.failedFuture(new IOException("refused"));
        }
        listener = new EmbeddedChannel(handler);
        return CompletableFuture.completedFuture(listener);
    }

    @Override
    public void freeze() {
        isFrozen = true;
    }

    @Override
    public void thaw() {
        isFrozen = false;
    }

    @Override
    public boolean isFrozen() {
        return isFrozen;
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
