package io.berth.client.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlotTableTest {
    private final SlotTable table = new SlotTable(ClientSettings.MAX_SLOTS);

    private List<Integer> watched() {
        final List<Integer> indexes = new ArrayList<>();
        for (RequestSlot slot = table.nextWatched(0);
                slot != null;
                slot = table.nextWatched(slot.index + 1)) {
            indexes.add(slot.index);
        }
        return indexes;
    }

    @Test
    void shouldVisitOnlySlotsWithATimerOrAnUnsentMessage() {
        table.grant(ClientSettings.MAX_SLOTS);
        final RequestSlot timed = table.takeFree();
        timed.logAtNs = 1;
        table.takeFree();
        final RequestSlot free = table.at(4_000);
        free.pending = RequestSlot.RELEASE;
        table.watch(free);
        assertEquals(List.of(0, 4_000), watched());

        timed.logAtNs = Alarm.NEVER;
        assertEquals(List.of(4_000), watched());

        table.reset();
        assertEquals(List.of(), watched());
    }
}
