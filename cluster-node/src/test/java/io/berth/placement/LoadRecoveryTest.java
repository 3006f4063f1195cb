package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Cases from the fault simulation, in which a wait or an estimate outlived its reason. */
class LoadRecoveryTest {
    private final LoadedCell fleet = new LoadedCell();

    @Test
    void shouldStartOnAFaultyWorkerOnceTheLastHealthyOneHasLeft() {
        final Cell.Worker small = fleet.worker("small", 1, 64);
        final Cell.Worker faulty = fleet.worker("faulty", 8);
        fleet.report(faulty, host -> host.isFaulty = true);
        fleet.call(fleet.function("f"), 1, Cell.MAY_WAIT);
        assertEquals(0, fleet.startsOn(faulty));

        fleet.cell.closeSession(small.session);

        assertEquals(1, fleet.startsOn(faulty));
    }
}
