package io.berth.proof.demo;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.history.CheckerSettings;
import io.berth.history.HistoryChecker;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import io.berth.schemas.protocol.PlacementKind;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DemoReportTest {
    @Test
    void shouldHaveTheKeysOfTheContract() {
        final Map<String, Object> map = report(1_000, 0, 0, 0, true).toMap();

        assertEquals(
                List.of(
                        "invocations",
                        "completed",
                        "rejectedByReason",
                        "unanswered",
                        "lostEnds",
                        "lost",
                        "doubleGranted",
                        "warmRate",
                        "coldStarts",
                        "latencyUs",
                        "placementLatencyUs",
                        "leaderKills",
                        "failoverGapMs",
                        "digestsEqual",
                        "nodes",
                        "workers",
                        "modelledLoad",
                        "outage",
                        "probes",
                        "coldStartWaits"),
                List.copyOf(map.keySet()));
        assertEquals(
                List.of("p50", "p99", "p999", "max"),
                List.copyOf(((Map<?, ?>) map.get("latencyUs")).keySet()));
    }

    @Test
    void shouldHoldWithAllCompleted() {
        assertTrue(report(1_000, 0, 0, 0, true).holds());
        assertTrue(report(995, 0, 0, 0, true).holds());
    }

    @Test
    void shouldNotHoldWhenSomethingIsLost() {
        final DemoReport report = report(997, 1, 2, 0, true);

        assertEquals(3, report.toMap().get("lost"));
        assertEquals("3 invocations are lost", report.complaint());
    }

    @Test
    void shouldNotHoldWhenASlotWasGrantedTwice() {
        assertEquals("1 slots were granted twice", report(1_000, 0, 0, 1, true).complaint());
    }

    @Test
    void shouldNotHoldWhenDigestsDiffer() {
        assertEquals(
                "not all nodes have shown equal digests in time",
                report(1_000, 0, 0, 0, false).complaint());
    }

    @Test
    void shouldNotHoldBelowTheShareThatMustComplete() {
        assertFalse(report(994, 0, 0, 0, true).holds());
    }

    @Test
    void shouldAcceptRefusedColdCallsButNotFailedWarmCallsInTheOutage() {
        assertTrue(report(new OutageReport(10_000, 390, 390, 10, 10)).holds());
        assertEquals(
                "only 300 of 390 warm calls were served without nodes",
                report(new OutageReport(10_000, 390, 300, 10, 10)).complaint());
    }

    private static DemoReport report(final OutageReport outage) {
        final DemoReport replay = report(1_000, 0, 0, 0, true);
        return new DemoReport(
                1_000,
                replay.tally(),
                1,
                500,
                replay.soundness(),
                3,
                3,
                replay.evenness(),
                outage,
                replay.probes(),
                replay.coldStarts());
    }

    private static DemoReport report(
            final int completed,
            final int unanswered,
            final int lostEnds,
            final long doubleGranted,
            final boolean digestsEqual) {
        final LoadTally tally = new LoadTally();
        for (int i = 0; i < 1_000 - unanswered; i++) {
            tally.accept(
                    new LoadCall(
                            i,
                            i < completed
                                    ? ClientEnd.RAN
                                    : i < completed + lostEnds
                                            ? ClientEnd.UNKNOWN
                                            : ClientEnd.NOT_RUN,
                            i < completed ? EndReason.NONE : EndReason.DEADLINE,
                            PlacementKind.WARM,
                            0,
                            1,
                            2,
                            0,
                            0,
                            1));
        }
        return new DemoReport(
                1_000,
                tally,
                1,
                500,
                new Soundness(
                        doubleGranted,
                        digestsEqual,
                        HistoryChecker.check(List.of(), CheckerSettings.strict())),
                3,
                3,
                new Evenness(),
                OutageReport.NONE,
                probes(),
                new ColdStarts(new LatencySummary(), new LatencySummary()));
    }

    @Test
    void shouldShowTheKilledLeadersCostOnOneScreen() {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        report(new OutageReport(10_000, 390, 390, 10, 10))
                .print(new PrintStream(bytes, true, StandardCharsets.UTF_8));
        final List<String> lines = bytes.toString(StandardCharsets.UTF_8).lines().toList();

        assertHas(
                lines.toString(),
                "decisions paused for 700 ms, and warm calls for 0 ms",
                "1 s |" + " ".repeat(20) + "x",
                "1 ms |" + " ".repeat(20) + ".",
                "ran twice");
        assertTrue(lines.size() <= 24, lines::toString);
    }

    /** Returns a booked and a logged call that start just after the kill. */
    private static ProbeReport probes() {
        return ProbeReport.of(
                List.of(probe(0, 1)), List.of(probe(700, 701)), 0, new LatencySummary(), 0, 0L);
    }

    private static LoadCall probe(final long placedMs, final long endedMs) {
        return new LoadCall(
                0,
                ClientEnd.RAN,
                EndReason.NONE,
                PlacementKind.WARM,
                0,
                placedMs * 1_000_000,
                endedMs * 1_000_000,
                0,
                0,
                1);
    }
}
