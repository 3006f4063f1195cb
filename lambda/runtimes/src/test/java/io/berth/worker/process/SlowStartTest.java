package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.isolation.GuestEnd;
import io.berth.worker.sandbox.HostDriver.Call;
import org.junit.jupiter.api.Test;

/** Starts that are slow or fail. */
class SlowStartTest extends PlayedSandbox {
    private Call callWhileStarting() {
        start();
        pass(7_900);
        assertEquals("starting", box.state);
        pass(100);
        assertEquals("started", box.state);
        return box.call(0, "event", TAIL);
    }

    @Test
    void shouldContinueWithinTheFirstCall() {
        final Call call = callWhileStarting();
        pass(30_000);
        assertHas(ask(runtime, NEXT), "event");
        ask(runtime, post(RESPONSE, "", "1") + NEXT);
        assertEquals("1", call.text());
    }

    @Test
    void shouldGiveTheWaitingCallTheErrorOfTheStart() {
        final Call call = callWhileStarting();
        assertHas(
                ask(
                        runtime,
                        post(
                                "init/error",
                                "",
                                "{\"errorType\":\"NoDatabase\",\"errorMessage\":\"down\"}")),
                " 202 ");
        pass(0);
        assertEquals("NoDatabase: RequestId: the-id Error: down", call.reason());
        assertEquals("stopped", box.state);
    }

    @Test
    void shouldSayThatTheStartUsedUpTheCall() {
        final Call call = callWhileStarting();
        call.interrupt();
        pass(0);
        assertHas(box.problem().text(), "had not asked for a call 8 s after its start");
    }

    @Test
    void shouldNeitherFreezeAStartWithoutACallNorLetItRunForEver() {
        start();
        pass(139_000);
        assertFalse(isFrozen || end.isDone());
        pass(2_000);
        assertTrue(end.isDone());
    }

    @Test
    void shouldUseARaisedStartTimeoutBeforeTheFirstCall() {
        driver.startTimeoutNs = 300_000_000_000L;
        start();
        pass(297_900);
        assertEquals("starting", box.state);
        pass(100);
        assertEquals("started", box.state);
        pass(131_000);
        assertFalse(end.isDone());
    }

    @Test
    void shouldLeaveALoweredStartTimeoutToTheBalancer() {
        driver.startTimeoutNs = 3_000_000_000L;
        start();
        pass(3_000);
        assertEquals("starting", box.state);
    }

    @Test
    void shouldLeaveAShortTimeoutToTheBalancer() {
        driver.timeoutNs = 10_000_000_000L;
        start();
        pass(10_000);
        assertEquals("starting", box.state);
        stop();
        pass(0);
        assertHas(box.problem().text(), "had not asked for a call 10 s after its start");
    }

    @Test
    void shouldQuoteTheLastLineThatSaysSomething() {
        start();
        runtimeOutput.print(
                "Error: no database\n    at f.js:1 {\n  code: 5\n}\n\nNode.js v20.1.0\n");
        end.complete(new GuestEnd(GuestEnd.Cause.EXITED, 1));
        pass(0);
        assertHas(box.problem().text(), "exit status 1; it printed: Error: no database");
    }
}
