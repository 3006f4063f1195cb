package io.berth.events.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.usage.UsageGap;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Since;
import io.berth.placement.state.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoredFormatTest {
    private static final Target TARGET = Target.of("shop", "f");
    private static final Grown GROWN = new Grown(TARGET, "filter", 7, true, List.of("tag"));

    private final MemoryStore store = new MemoryStore();
    private final EventMachine machine = new EventMachine(store);

    record Original(Target target) {}

    record Grown(
            Target target,
            @Since(4) String text,
            @Since(4) long number,
            @Since(4) boolean flag,
            @Since(4) List<String> list) {}

    private void apply(final int level, final long leadership) {
        machine.apply(
                new LogEntry(
                        LogEntry.formatOf(level), leadership, 0, 0, List.of(new Command.Sweep(0))));
    }

    @Test
    void shouldStoreAddedComponentsOnlyFromTheirLevel() {
        assertArrayEquals(
                StoredFormat.write(new Original(TARGET), 3), StoredFormat.write(GROWN, 3));
        assertEquals(GROWN, StoredFormat.read(StoredFormat.write(GROWN, 4), Grown.class));
    }

    @Test
    void shouldReadAddedComponentsAsEmptyFromOlderRowsAndRequests() {
        final Grown empty = new Grown(TARGET, "", 0, false, List.of());

        assertEquals(
                empty, StoredFormat.read(StoredFormat.write(new Original(TARGET), 3), Grown.class));
        assertEquals(empty, Cbor.read(Cbor.write(new Original(TARGET)), Grown.class));
    }

    @Test
    void shouldRefuseToStoreAPublicRecordThatHasNoStoredForm() {
        final String message =
                assertThrows(
                                IllegalStateException.class,
                                () -> StoredFormat.write(new UsageGap("w", 1), 4))
                        .getMessage();

        assertTrue(message.contains("UsageGap has no form in StoredRecords"), message);
    }

    @Test
    void shouldKeepARaisedLevelThroughOlderEntriesAndARestart() {
        apply(3, 0);
        assertEquals(3, new EventMachine(store).view().header().level());

        apply(4, 0);
        apply(3, 0);

        assertEquals(4, new EventMachine(store).view().header().level());
    }

    @Test
    void shouldNotRaiseTheLevelForAReplacedLeader() {
        apply(4, 99);

        assertEquals(3, machine.view().header().level());
    }

    @Test
    void shouldRefuseEntriesAndRowsOfANewerVersion() {
        final int newer = StoredFormat.NEWEST_LEVEL + 1;
        store.rows()
                .put(
                        Keys.header(),
                        StoredFormat.write(
                                new Header(0, 0, 0, false, 0, StoreLimits.DEFAULT, 0, newer),
                                newer));

        assertThrows(IllegalStateException.class, () -> apply(newer, 0));
        assertThrows(IllegalStateException.class, () -> new EventMachine(store));
    }

    @Test
    void shouldHaveTheNewestLevelOfTheNodes() {
        assertEquals(FeatureLevel.NEWEST, StoredFormat.NEWEST_LEVEL);
    }
}
