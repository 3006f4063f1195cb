package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.StartSandboxEncoder;
import io.berth.wire.CallAttributes;
import io.berth.wire.ResultAttributes;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.logs.FunctionLogs;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.protocol.Peers;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.RunInputs;
import io.berth.worker.protocol.SandboxListener;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.SandboxHost;
import io.berth.worker.sandbox.StartProblem;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Assertions;

/** Plays the worker's protocol to a {@link SandboxHost}, and keeps what that says. */
public final class HostDriver implements SandboxListener {
    static final long LIMIT_NS = 120_000_000_000L;
    static final CallAttributes TAIL =
            CallAttributes.NONE.withRequestId("the-id").withLogTail(true);

    public final SandboxHost host;
    long timeoutNs = LIMIT_NS;
    long startTimeoutNs = StartSandboxDecoder.startTimeoutNsNullValue();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Semaphore news = new Semaphore(0);
    private final Map<Long, Box> boxes = new HashMap<>();
    private final Map<Long, Call> calls = new HashMap<>();
    private final Map<Long, Call> byTicket = new HashMap<>();
    private SandboxListener listener = this;
    private Runnable pollMeter = () -> {};
    private long lastId;

    public HostDriver(final ActiveSandbox.Starter processes, final FunctionLogs logs) {
        host =
                new SandboxHost(
                        SystemNanoClock.INSTANCE,
                        Path.of(""),
                        log::add,
                        news::release,
                        logs,
                        processes);
    }

    public Box start(final SandboxKind kind, final String code, final int slots) {
        final Box box = new Box();
        boxes.put(box.id, box);
        final StartSandboxDecoder command =
                Peers.startCommand(box.id, 9, 3, timeoutNs, 0, 512, slots, kind, "probe:7", code);
        new StartSandboxEncoder()
                .wrap((MutableDirectBuffer) command.buffer(), command.offset())
                .startTimeoutNs(startTimeoutNs);
        host.startSandbox(command);
        return box;
    }

    void measureBy(final LoadMeter meter, final LoadListener loadListener) {
        host.measureBy(meter);
        listener = meter.observing(this);
        pollMeter = () -> meter.poll(System.nanoTime(), loadListener);
    }

    public void poll() {
        pollMeter.run();
        host.poll(System.nanoTime(), listener);
    }

    public void await(final BooleanSupplier condition) {
        final long endNs = System.nanoTime() + LIMIT_NS / 2;
        for (poll(); !condition.getAsBoolean(); poll()) {
            assertTrue(System.nanoTime() - endNs < 0, () -> "not in time: " + log);
            Assertions.assertDoesNotThrow(() -> news.tryAcquire(10, TimeUnit.MILLISECONDS));
            news.drainPermits();
        }
    }

    @Override
    public void onSandboxStarted(final long nowNs, final long id) {
        boxes.get(id).state = "started";
    }

    @Override
    public void onSandboxStartFailed(final long nowNs, final long id) {
        boxes.get(id).state = "failed";
    }

    @Override
    public void onSandboxEnding(final long id) {
        boxes.get(id).isEnding = true;
    }

    @Override
    public void onServerErrs(final long id, final boolean hasRespondedWell) {
        boxes.get(id).errorReports.add(hasRespondedWell);
    }

    @Override
    public void onSandboxStopped(final long nowNs, final long id) {
        boxes.get(id).state = "stopped";
    }

    @Override
    public void onResultAttributes(
            final long id, final int slot, final long token, final ResultAttributes attributes) {
        calls.get(token).attributes = attributes;
    }

    @Override
    public void onResultPart(
            final long nowNs, final long id, final int slot, final long token, final byte[] part) {
        final Call call = calls.get(token);
        call.result.writeBytes(part);
        if (call.isRead) {
            host.resultTaken(id, slot, token, part.length);
        }
    }

    @Override
    public void onRunEnded(
            final long nowNs,
            final long id,
            final int slot,
            final long token,
            final boolean returned,
            final byte[] result) {
        final Call call = calls.get(token);
        assertNotNull(call, "a run ends once");
        if (!call.isAnswered) {
            onRunAnswered(nowNs, id, slot, token, returned, result);
        }
        calls.remove(token).isOver = true;
        if (call.follower != null) {
            call.follower.hasFollowed = true;
            calls.put(token, call.follower);
            host.runFollows(id, call.follower.ticket);
        }
    }

    @Override
    public void onRunFollowed(final long id, final long ticket) {
        final Call follower = byTicket.remove(ticket);
        assertFalse(follower.isLeftOut, "a run that was left out never begins");
        final Call current = calls.get(follower.token);
        assertEquals(current.number + 1, follower.number);
        current.follower = follower;
    }

    @Override
    public void onRunLeftOut(final long id, final long ticket) {
        byTicket.remove(ticket).isLeftOut = true;
    }

    @Override
    public void onRunAnswered(
            final long nowNs,
            final long id,
            final int slot,
            final long token,
            final boolean returned,
            final byte[] result) {
        final Call call = calls.get(token);
        assertFalse(call.isAnswered, "a run is answered once");
        call.isAnswered = true;
        if (returned) {
            call.result.writeBytes(result);
        } else {
            call.error = new String(result, UTF_8);
        }
    }

    /** A sandbox. */
    public final class Box implements AutoCloseable {
        final long id = ++lastId;
        String state = "starting";
        public boolean isEnding;

        /** For each report of errors, whether the server had responded well before. */
        public final List<Boolean> errorReports = new ArrayList<>();

        public Box started() {
            await(() -> !state.equals("starting"));
            assertEquals("started", state, log::toString);
            return this;
        }

        public StartProblem problem() {
            await(() -> !state.equals("starting"));
            assertNotEquals("started", state);
            final List<StartProblem> problems = new ArrayList<>();
            host.startProblems(problems::add);
            assertEquals(1, problems.size());
            return problems.get(0);
        }

        /** With a JSON string as its event. */
        Call call(final String word) {
            return call(0, word, CallAttributes.NONE);
        }

        Call call(final int slot, final String word, final CallAttributes attributes) {
            return send(slot, '"' + word + '"', attributes, LIMIT_NS);
        }

        public Call send(final String payload) {
            return send(0, payload, CallAttributes.NONE, LIMIT_NS);
        }

        Call send(
                final int slot,
                final String payload,
                final CallAttributes attributes,
                final long timeoutNs) {
            final Call call = new Call(id, slot, ++lastId);
            calls.put(call.token, call);
            call.input = RunInputs.of(payload.getBytes(UTF_8), attributes);
            host.run(
                    Peers.run(
                            id,
                            slot,
                            call.token,
                            call.token,
                            timeoutNs,
                            new UnsafeBuffer(new byte[0]),
                            0,
                            0),
                    call.input);
            return call;
        }

        /** Sends a call behind another one, and gives it this much time to begin. */
        Call callAhead(
                final Call previous,
                final String word,
                final CallAttributes attributes,
                final long withinNs) {
            final Call call = new Call(id, 0, previous.token);
            call.number = previous.number + 1;
            call.ticket = ++lastId;
            byTicket.put(call.ticket, call);
            final RunDecoder run =
                    Peers.run(
                            id,
                            0,
                            call.token,
                            call.token,
                            LIMIT_NS,
                            new UnsafeBuffer(new byte[0]),
                            0,
                            0);
            new RunEncoder()
                    .wrap((MutableDirectBuffer) run.buffer(), run.offset())
                    .sequence(call.number);
            call.input = RunInputs.of(('"' + word + '"').getBytes(UTF_8), attributes);
            host.runAhead(run, call.input, call.ticket, System.nanoTime() + withinNs);
            return call;
        }

        public void awaitStopped() {
            await(() -> state.equals("stopped"));
        }

        @Override
        public void close() {
            host.stopSandbox(id);
            awaitStopped();
        }
    }

    /** A run. Its parts are not taken before somebody waits for its end. */
    public final class Call {
        final long token;
        public final ByteArrayOutputStream result = new ByteArrayOutputStream();
        public ResultAttributes attributes = ResultAttributes.NONE;
        boolean isAnswered;
        public boolean isOver;
        boolean hasFollowed;
        boolean isLeftOut;
        RunInput input;
        private final long sandboxId;
        private final int slot;
        private boolean isRead;
        private String error;
        private long number;
        private long ticket;
        private Call follower;

        Call(final long sandboxId, final int slot, final long token) {
            this.token = token;
            this.sandboxId = sandboxId;
            this.slot = slot;
        }

        public void interrupt() {
            host.interrupt(sandboxId, slot, token);
        }

        private void awaitEnd() {
            isRead = true;
            host.resultTaken(sandboxId, slot, token, result.size());
            await(() -> isAnswered);
        }

        public String text() {
            awaitEnd();
            assertNull(error);
            return result.toString(UTF_8);
        }

        /** The result, which is a JSON string. */
        String word() {
            return json(text()).textValue();
        }

        public String error() {
            awaitEnd();
            assertNotNull(error, "it has returned");
            return error;
        }

        /** Type and message of the error, which is JSON. */
        String reason() {
            final JsonNode body = json(error());
            assertEquals(body.get("errorType").asText(), attributes.errorType());
            return attributes.errorType() + ": " + body.get("errorMessage").asText();
        }

        String tail() {
            awaitEnd();
            return new String(attributes.logTail(), UTF_8);
        }

        private static JsonNode json(final String text) {
            return Assertions.assertDoesNotThrow(() -> new ObjectMapper().readTree(text));
        }
    }
}
