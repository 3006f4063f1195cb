package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.sandbox.HostDriver.Call;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Extensions API and the shutdown phase. */
class ExtensionApiTest extends PlayedSandbox {
    private static final String BOTH = "\"INVOKE\",\"SHUTDOWN\"";

    private String id;
    private EmbeddedChannel agent;

    private void startWithAgent() {
        programs = List.of("/opt/extensions/agent");
        start();
        id = register("agent", BOTH);
        agent = poll(id);
        actions.clear();
    }

    private String report(final String route, final String extension) {
        return request(
                "POST /2020-01-01/extension/" + route + "/error",
                "Lambda-Extension-Function-Error-Type: Extension.NoKey\r\nLambda-Extension-Identifier: "
                        + extension,
                "{\"errorMessage\":\"set KEY\"}");
    }

    @Test
    void shouldStartTheRuntimeOnceAllHaveRegisteredAndBeReadyOnceAllHaveAsked() {
        programs = List.of("/opt/extensions/a", "/opt/extensions/b");
        start();
        final String first = register("a", BOTH);
        assertEquals(List.of(), actions);
        final String answer =
                request(
                        "POST /2020-01-01/extension/register",
                        "Lambda-Extension-Name: b\r\nLambda-Extension-Accept-Feature: accountId",
                        "{}");
        assertHas(
                answer,
                "{\"functionName\":\"probe\",\"functionVersion\":\"7\",\"handler\":\"f.h\",\"accountId\":\"000000000000\"}");
        assertEquals(List.of("start"), actions);

        final String internal = register("inside", "\"INVOKE\"");
        ask(runtime, NEXT);
        poll(first);
        poll(answer.replaceFirst("(?s).*Identifier: (\\S+).*", "$1"));
        assertEquals("starting", box.state);
        poll(internal);
        assertEquals("started", box.state);
    }

    @Test
    void shouldRefuseWhatLambdaRefuses() {
        startWithAgent();
        assertHas(tryToRegister("agent", ""), "Extension.InvalidExtensionState");
        assertHas(tryToRegister("", ""), "Extension.InvalidExtensionName");
        assertHas(tryToRegister("inside", BOTH), "/opt/extensions has no file inside");
        assertHas(tryToRegister("inside", "\"OTHER\""), "Extension.InvalidEventType");
        assertHas(tryToRegister("inside", "{"), "InvalidRequestFormat");
        assertHas(read(poll("")), "Extension.MissingExtensionIdentifier");
        assertHas(read(poll("other")), "Extension.UnknownExtensionIdentifier");
        assertHas(report("init", id), "Extension.InvalidExtensionState");
        for (int i = 1; i < 10; i++) {
            poll(register("inside-" + i, ""));
        }
        assertHas(tryToRegister("eleventh", ""), "Extension.TooManyExtensions");
        ask(runtime, NEXT);
        assertHas(tryToRegister("late", ""), "Extension.RegistrationClosed");
        assertEquals("started", box.state);
    }

    @Test
    void shouldAnswerTheCallerButHoldTheSlotUnfrozenUntilTheExtensionIsDone() {
        startWithAgent();
        ask(runtime, NEXT);
        final Call call = box.started().call(0, "event", TAIL);
        final String traceId = read(runtime).replaceFirst("(?s).*Trace-Id: (\\S+).*", "$1");
        final String event = read(agent);
        assertHas(
                event,
                "\"eventType\":\"INVOKE\"",
                "\"requestId\":\"the-id\",\"invokedFunctionArn\":\"arn:aws:lambda:",
                "\"tracing\":{\"type\":\"X-Amzn-Trace-Id\",\"value\":\"" + traceId + '"');

        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        assertTrue(call.isAnswered);
        assertEquals("1", call.text());
        elapse(5_000);
        assertFalse(call.isOver || isFrozen);

        poll(id);
        assertTrue(call.isOver);
        elapse(1_100);
        assertTrue(isFrozen);
    }

    @Test
    void shouldKeepEveryEventOfConcurrentCallsForABusyOrDisconnectedExtension() {
        programs = List.of("/opt/extensions/agent");
        box = driver.start(SandboxKind.PROCESS, "", 2);
        runtime = connect();
        id = register("agent", BOTH);
        poll(id).close();
        ask(runtime, NEXT + NEXT);
        final Call first = box.started().call(0, "", TAIL.withRequestId("first"));
        final Call second = box.call(1, "", TAIL.withRequestId("second"));
        ask(runtime, post("invocation/first/response", "", "1") + NEXT);
        ask(runtime, post("invocation/second/response", "", "2") + NEXT);
        assertTrue(first.isAnswered && second.isAnswered);

        assertHas(read(poll(id)), "first");
        assertFalse(first.isOver);
        assertHas(read(poll(id)), "second");
        assertTrue(first.isOver && !second.isOver);
    }

    @Test
    void shouldThawThenSignalTheRuntimeAndThenTellTheExtensions() {
        startWithAgent();
        ask(runtime, NEXT);
        elapse(1_100);
        assertTrue(isFrozen);

        stop();
        elapse(295);
        assertEquals(List.of("TERM"), actions);
        assertEquals("", read(agent));
        elapse(5);
        assertEquals(List.of("TERM", "KILL"), actions);
        assertHas(read(agent), "\"shutdownReason\":\"spindown\"");
        elapse(1_695);
        assertFalse(end.isDone());
        elapse(5);
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldStopAsSoonAsAllHaveExited() {
        startWithAgent();
        ask(runtime, NEXT);
        stop();
        exit(0, 0);
        assertHas(read(agent), "SHUTDOWN");
        exit(1, 0);
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldGiveARuntimeTimeOnlyIfItHasAnExtension() {
        start();
        poll(register("inside", ""));
        ask(runtime, NEXT);
        stop();
        elapse(495);
        assertFalse(end.isDone());
        elapse(5);
        assertTrue(end.isDone());
        assertEquals(List.of("TERM"), actions);

        start();
        ask(runtime, NEXT);
        stop();
        assertTrue(end.isDone());
        assertEquals(List.of("TERM"), actions);
    }

    @Test
    void shouldAnswerATimedOutRunWhenItsRuntimeIsDeadAndEndItWithinASecond() {
        startWithAgent();
        ask(runtime, NEXT);
        final Call call = box.started().send(0, "1", TAIL, 0);
        call.interrupt();
        elapse(300);
        assertHas(read(agent), "\"shutdownReason\":\"timeout\"");
        assertFalse(call.isAnswered);
        exit(0, 137);
        elapse(695);
        assertTrue(call.isAnswered && !call.isOver);
        elapse(5);
        assertTrue(call.isOver);
        assertHas(call.reason(), "Sandbox.Timedout");
    }

    @Test
    void shouldEndASandboxWhoseExtensionOutlastsItsRun() {
        startWithAgent();
        final Call call = deliver();
        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        call.interrupt();
        elapse(1_000);
        assertTrue(call.isOver);
        assertEquals("1", call.text());
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldAnswerAtOnceWhenTheRuntimeCrashesAndTellTheExtension() {
        startWithAgent();
        final Call call = deliver();
        exit(0, 3);
        assertTrue(call.isAnswered && box.isEnding);
        assertHas(
                call.reason(),
                "Runtime.ExitError: RequestId: the-id Error: Runtime exited with error: exit status 3");
        assertHas(read(poll(id)), "\"shutdownReason\":\"failure\"");
        assertFalse(call.isOver);
        exit(1, 0);
        assertTrue(call.isOver);
    }

    @Test
    void shouldFailTheCallOfAnExtensionThatCrashesOrReportsAnError() {
        startWithAgent();
        final Call crashed = deliver();
        exit(1, 0);
        assertEquals(
                "Extension.Crash: RequestId: the-id Error: Extension agent exited with exit status 0",
                crashed.reason());
        exit(0, 0);

        startWithAgent();
        final Call reported = deliver();
        assertHas(report("exit", id), " 202 ");
        assertHas(
                reported.reason(),
                "Extension.ExitError: RequestId: the-id Error: Extension agent reported Extension.NoKey: set KEY");
        assertHas(read(poll(id)), " 403 ");
    }

    @Test
    void shouldSuspectTheLineEndingsOfAnExtensionThatTheShellDoesNotFind() {
        programs = List.of("/opt/extensions/agent");
        start();
        extensionOutput.print("/var/berth/sh: 27: exec: /opt/extensions/agent: not found\n");
        exit(1, 127);
        assertHas(box.problem().text(), "the file is there, but it has Windows line endings");
    }

    @Test
    void shouldExplainAStartThatAnExtensionFails() {
        programs = List.of("/opt/extensions/agent");
        start();
        extensionOutput.print("sh: /opt/extensions/agent: Permission denied\n");
        exit(1, 126);
        assertEquals(
                "Extension.LaunchError: Extension agent exited with exit status 126; it printed: sh: /opt/extensions/agent: Permission denied",
                box.problem().text());

        start();
        assertHas(report("init", register("agent", "")), " 202 ");
        exit(0, 0);
        assertEquals(
                "Extension.InitError: Extension agent reported Extension.NoKey: set KEY",
                box.problem().text());

        start();
        pass(3_000);
        stop();
        pass(0);
        assertHas(box.problem().text(), "extension agent had not registered under its file name");
    }
}
