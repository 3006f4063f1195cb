package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.VirtualTime;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Run one seed with {@code -Dberth.seed=N}, longer with {@code -Dberth.entries=N}. */
class SimulationTest {
    private static final int ENTRIES = Integer.getInteger("berth.entries", 2_000);
    private static final int SEEDS = 8;

    static LongStream seeds() {
        final Long only = Long.getLong("berth.seed");
        return only == null ? LongStream.rangeClosed(1, SEEDS) : LongStream.of(only);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEveryPromiseWhateverFails(final long seed) {
        final SimulationSettings settings = SimulationSettings.withSeed(seed).withEntries(ENTRIES);
        final boolean books = settings.bookings() || Boolean.getBoolean("berth.bookings");
        final SimulationResult result =
                new Simulation(
                                settings.withBookings(books)
                                        .withRouting(Boolean.getBoolean("berth.routing")))
                        .run();

        assertTrue(result.entries() >= ENTRIES, result.toString());
        assertTrue(result.calls() > 0 && result.loads() > 0, result.toString());
    }

    @Tag("long")
    @Test
    void shouldLeaveWhatIsProvisionedWhileTheDeathOfALargeWorkerIsSweptUp() {
        // Another function wanted room while what had died still counted as provisioned.
        final SimulationSettings settings =
                SimulationSettings.withSeed(10_291)
                        .withCpus(false)
                        .withSharing(false)
                        .withTransfers(false)
                        .withEntries(3_000);
        assertTrue(new Simulation(settings).run().entries() > 3_000);
    }

    @Tag("long")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "1008, a provisioned sandbox is stopped under its booking and replaced in one entry",
        "1099, more is due than one entry does",
        "1706, nothing is to be taken back from a worker that is suspect by a former policy",
        "2281, the stop of a recalled booking is due when its worker says that it is stuck",
        "3015, the last sandbox is stopped under its booking just before a deadline",
        "3423, the recall of a cancelled booking is withdrawn without a word",
        "4031, a call is cancelled when its brief wait is over",
        "4824, a client hears of its placement only after a new version",
        "5317, the newest call of a standing queue comes back to its head",
        "6432, a recall is withdrawn while its worker is away",
        "7480, a stop is due in the entry in which its worker comes back",
        "11080, a booking that was recalled for another function is wanted by its own",
        "11717, a worker with a stuck run begins to leave after the deadline of its drain"
    })
    void shouldBeFollowedByTheTwin(final long seed, final String what) {
        final SimulationSettings settings =
                SimulationSettings.withSeed(seed)
                        .withBookings(true)
                        .withSharing(false)
                        .withTransfers(false)
                        .withVersions(false)
                        .withCpus(false);
        assertTrue(new Simulation(settings).run().entries() >= settings.entries(), what);
    }

    @Tag("long")
    @Test
    void shouldFollowARevokeThatIsRetransmittedInItsOwnEntry() {
        final SimulationSettings settings = SimulationSettings.withSeed(2_605);
        assertTrue(new Simulation(settings).run().entries() >= settings.entries());
    }

    @Test
    void shouldRunEveryCallWhenNothingFailsAndNothingIsScarce() {
        final Scenario scenario = Scenario.with(4, 20 * VirtualTime.MS);
        for (int i = 0; i < 50; i++) {
            final SimulatedCall call = scenario.call();
            scenario.pass(100 * VirtualTime.MS);
            scenario.awaitEnd(call);
            assertTrue(Scenario.ran(call));
        }
        scenario.finish();
    }

    @Tag("long")
    @Test
    void shouldLoadSnapshotsInTheMiddleOfSweepsAndReports() {
        long amidWork = 0;
        long amidReports = 0;
        // Seeds that are 3 modulo 8 have workers with hundreds of sandboxes.
        for (long seed = 3; seed <= 19; seed += 8) {
            final SimulationResult result =
                    new Simulation(SimulationSettings.withSeed(seed).withEntries(ENTRIES)).run();
            amidWork += result.loadsAmidWork();
            amidReports += result.loadsAmidReports();
        }
        assertTrue(amidWork > 0 && amidReports > 0, amidWork + " and " + amidReports);
    }

    @Tag("long")
    @Test
    void shouldKeepEveryPromiseOverAllLivesWhenOlderSnapshotsAreRestored() {
        long restores = 0;
        for (long seed = 1; seed <= 6; seed++) {
            final SimulationSettings settings =
                    SimulationSettings.withSeed(seed).withRestores().withEntries(ENTRIES);
            restores += new Simulation(settings).run().faults().get(FaultKind.CELL_RESTORES);
        }
        assertTrue(restores > 0, "not one restore in six seeds");
    }

    @Tag("long")
    @Test
    void shouldKeepEveryPromiseWhereClientsBook() {
        long booked = 0;
        // Every other eight seeds have clients that book.
        for (long seed = 8; seed < 16; seed++) {
            booked +=
                    new Simulation(SimulationSettings.withSeed(seed).withEntries(ENTRIES))
                            .run()
                            .booked();
        }
        assertTrue(booked > 50, "only " + booked + " runs under bookings");
    }

    /** In every other 32 seeds, without bookings and with them. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {32, 35, 40, 57})
    void shouldKeepEveryPromiseWhereSandboxesAreShared(final long seed) {
        assertTrue(SimulationSettings.withSeed(seed).sharing());
        shouldKeepEveryPromiseWhateverFails(seed);
    }

    @Tag("long")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "180344, a sandbox retires for a call that does not wait",
        "180643, a request is answered amid the one entry that sweeps up a large worker",
        "200231, a late call comes back from the last sandbox of a function whose starts fail"
    })
    void shouldBeFollowedByTheTwinWhereSandboxesAreShared(final long seed, final String what) {
        final SimulationSettings settings = SimulationSettings.withSeed(seed).withCpus(false);
        assertTrue(new Simulation(settings).run().entries() >= settings.entries(), what);
    }

    /** Alone, with bookings, and with shared sandboxes as well. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {128, 136, 168})
    void shouldKeepEveryPromiseWhereVersionsArePublished(final long seed) {
        final SimulationResult result =
                new Simulation(SimulationSettings.withSeed(seed).withEntries(ENTRIES)).run();

        assertTrue(result.commands().get("changeFunction") > 0, result.toString());
    }

    @Tag("long")
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "1, no bookings",
        "40, an upgrade",
        "46, too little memory",
        "91, large workers",
        "168, versions and shared sandboxes",
        "2056, steady callers",
        "4098, servers that rest",
        "4105, servers that rest under bookings",
        "1495, a seat takes the place for which a call waits"
    })
    void shouldKeepEveryPromiseWithServersKeysAndTenantIds(final long seed, final String what) {
        final SimulationResult result =
                new Simulation(
                                SimulationSettings.withSeed(seed)
                                        .withRouting(true)
                                        .withEntries(ENTRIES))
                        .run();

        assertTrue(result.begun() > 0, what + ": " + result);
    }

    /** The second seed begins at level 2. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {1_792, 1_797})
    void shouldKeepEveryPromiseWhereTenantsHaveDocuments(final long seed) {
        final SimulationResult result =
                new Simulation(SimulationSettings.withSeed(seed).withEntries(ENTRIES)).run();

        assertTrue(result.commands().get("setTenantDocument") > 0, result.toString());
    }

    /** In these seeds callers want more CPU than there is; the second begins at level 2. */
    @Tag("long")
    @Test
    void shouldKeepEveryPromiseWhereCpusAreShort() {
        SweepTotals totals = SweepTotals.NONE;
        for (final long seed : new long[] {16, 40}) {
            totals =
                    totals.plus(
                            new Simulation(SimulationSettings.withSeed(seed).withEntries(ENTRIES))
                                    .run());
        }
        assertTrue(
                totals.load()
                        .keySet()
                        .containsAll(
                                List.of(
                                        LoadEvent.HOLDS,
                                        LoadEvent.WARM_BY_LOAD,
                                        LoadEvent.START_SLOT_WAITS,
                                        LoadEvent.LEVEL_RAISES)),
                totals.load().toString());
    }

    @Tag("long")
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "1594, 1500, a booking is revoked while its worker is away and its sandbox then retires",
        "2149, 400, a recalled booking is refused by a worker that does not know its sandbox",
        "2863, 900, a client's only booking is passed over while others are recalled"
    })
    void shouldBeFollowedByTheTwinWhereWorkersHaveCpus(
            final long seed, final int entries, final String what) {
        final SimulationSettings settings =
                SimulationSettings.withSeed(seed).withBookings(true).withEntries(entries);
        assertTrue(new Simulation(settings).run().entries() >= entries, what);
    }

    @Tag("long")
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "225, 1100, a page is written between a loss of provisioned sandboxes and a start",
        "645, 1700, a tenant uses up its round and gets the next within one entry"
    })
    void shouldAcceptWhatHoldsOnlyWithinAnEntry(
            final long seed, final int entries, final String what) {
        final SimulationSettings settings = SimulationSettings.withSeed(seed).withEntries(entries);
        assertTrue(new Simulation(settings).run().entries() >= entries, what);
    }

    @Tag("long")
    @Test
    void shouldDoTheSameAgainWithTheSameSeed() {
        final SimulationSettings settings = SimulationSettings.withSeed(42).withEntries(1_500);
        final SimulationResult one = new Simulation(settings).run();
        final SimulationResult again = new Simulation(settings.withTraceLines(0)).run();
        final SimulationResult other =
                new Simulation(SimulationSettings.withSeed(43).withEntries(1_500)).run();

        assertEquals(one, again);
        assertNotEquals(one.rollingDigest(), other.rollingDigest());
    }
}
