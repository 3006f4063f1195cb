package io.berth.demand;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.DemandEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotRuleTest {
    private static final long MS = 1_000_000;
    private static final CallCost INFLATED = new CallCost(26 * MS, MS / 2);

    private final ClientDemand client = new ClientDemand(1);
    private final FirstCalls firstCalls = new FirstCalls(true);

    private void report(final long atMs, final long runMs, final long transitMs) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        new DemandEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .functionsCount(1)
                .next()
                .backlog(200)
                .meanRunUs(runMs * 1_000)
                .shortestRunUs(runMs * 1_000)
                .transitUs(transitMs * 1_000);
        client.read(
                atMs * MS,
                new DemandDecoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder())
                        .functions()
                        .next());
        firstCalls.onReport(client);
    }

    @Test
    void shouldNotMistakeTheDelaysOfASaturatedWorkerForALongerRun() {
        report(0, 2, 12);
        report(100, 26, 1);

        assertEquals(2 * MS, INFLATED.correctedBy(client, false).runNs(), MS / 10);
    }

    @Test
    void shouldBelieveALongerRunBesideIdleCpu() {
        report(0, 2, 12);
        report(100, 26, 1);
        report(125, 26, 1);

        assertEquals(26 * MS, INFLATED.correctedBy(client, true).runNs());
    }

    @Test
    void shouldNeedTwoReportsToBelieveThatABriefFunctionWaits() {
        final CallCost brief = new CallCost(MS / 5, MS / 5);

        report(0, 2, 0);
        assertEquals(brief, brief.correctedBy(client, true));
        report(25, 2, 0);
        assertTrue(brief.correctedBy(client, true).runNs() > MS);
    }

    @Test
    void shouldNotMistakeCallsThatCompeteWithStartsForWaitingOnes() {
        report(0, 5, 1);
        report(100, 60, 1);

        assertTrue(SlotRule.mostlyWaits(client, INFLATED, false));
        assertFalse(SlotRule.mostlyWaits(client, INFLATED, true));
    }

    @ParameterizedTest
    @CsvSource({"20, 499, true", "20, 500, false", "60, 7, true", "60, 8, false"})
    void shouldGiveOnlyShortFirstCallsTimeToSpeedUp(
            final long runMs, final long laterMs, final boolean awaits) {
        report(0, runMs, 1);
        report(laterMs, runMs, 1);

        assertEquals(awaits, firstCalls.areOnlyResultsOf(client));
    }

    @Test
    void shouldTrustTheFirstCallsIfTheirTransitWasFast() {
        report(0, 20, 0);
        report(8, 20, 0);

        assertFalse(firstCalls.areOnlyResultsOf(client));
    }

    @ParameterizedTest
    @CsvSource({"21, false", "10, true"})
    void shouldStopWaitingOnceCallsTakeEquallyLong(final long thirdMs, final boolean awaits) {
        report(1, 20, 1);
        report(25, 20, 1);
        report(50, thirdMs, 1);

        assertEquals(awaits, firstCalls.areOnlyResultsOf(client));
    }

    @Test
    void shouldNotWaitForSecondCallsAgainWhenStartsSlowTheCalls() {
        report(0, 20, 0);
        report(8, 20, 0);
        report(16, 40, 1);

        assertFalse(firstCalls.areOnlyResultsOf(client));
    }

    @ParameterizedTest
    @CsvSource({"true, 1999, 3", "true, 2000, 26", "false, 1999, 26"})
    void shouldPreferTheClientsMeanOnlyWhileFirstCallsDominateTheMeasurement(
            final boolean isNew, final long laterMs, final long runMs) {
        report(0, 3, 0);
        report(laterMs, 3, 0);

        assertEquals(runMs * MS, new FirstCalls(isNew).discount(INFLATED, client).runNs());
    }

    @ParameterizedTest
    @CsvSource({"true, 0, 2", "false, 0, 4", "true, 1000, 3"})
    void shouldGrowBeyondTheCoresOnlyForALastingBacklogIfCallsQueue(
            final boolean queues, final long backlogMs, final double slots) {
        assertEquals(slots, SlotRule.slowStep(2, 2, backlogMs * MS, queues));
    }

    @Test
    void shouldBelieveALongerRunThatLasts() {
        report(0, 2, 12);
        for (int second = 1; second <= 12; second++) {
            report(second * 1_000, 26, 1);
        }

        assertEquals(26 * MS, INFLATED.correctedBy(client, false).runNs());
    }

    @Test
    void shouldBelieveMostOfAMuchLongerRunAtOnceEvenAfterAPause() {
        report(0, 3, 500);
        report(100, 300, 1);

        assertEquals(255 * MS, new CallCost(300 * MS, MS).correctedBy(client, false).runNs());
    }

    @ParameterizedTest
    @CsvSource({"0, 41", "100, 41", "2000, 3"})
    void shouldWantFewerSlotsForABacklogIfStartsAreSlow(final long startMs, final int slots) {
        report(0, 19, 1);

        assertEquals(
                slots, SlotRule.wanted(client, new CallCost(19 * MS, MS), 0, startMs * MS), 0.01);
    }

    @ParameterizedTest
    @CsvSource({"2, 0.9, 39, true", "2, 1, 0, false", "2, 0, 40, false", "0, 0, 0, false"})
    void shouldStartNothingForAShortBacklogOfMostlyUnusedSlots(
            final int ready, final double occupied, final long backlogMs, final boolean isEnough) {
        assertEquals(isEnough, SlotRule.suffice(ready, occupied, backlogMs * MS));
    }

    @Test
    void shouldTrustTheWorkersOnABriefFunctionIfAClientHasNoResultYet() {
        report(0, 0, 0);
        assertTrue(SlotRule.gainsLittle(client, new CallCost(MS / 5, MS / 5)));
        assertFalse(SlotRule.gainsLittle(client, INFLATED));
        assertFalse(SlotRule.gainsLittle(client, CallCost.UNKNOWN));
    }

    @ParameterizedTest
    @CsvSource({"true, 200, 2", "false, 200, 8"})
    void shouldGiveBriefCallsOneSlotForEachCoreIfTheyQueueBehindIt(
            final boolean queues, final long runUs, final double slots) {
        assertEquals(
                slots,
                SlotRule.cap(new CallCost(runUs * 1_000, runUs * 1_000), 2, 3_000 * MS, queues));
    }
}
