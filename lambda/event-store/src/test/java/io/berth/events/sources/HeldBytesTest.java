package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class HeldBytesTest {
    @Test
    void shouldLeaveRoomBesideAStuckMappingAndAStuckTenant() {
        final HeldBytes all = new HeldBytes();
        final HeldBytes tenant = all.part();
        final List<HeldBytes> mappings =
                List.of(tenant.part(), tenant.part(), tenant.part(), all.part().part());
        mappings.get(0).add(32 << 20);
        assertEquals(
                List.of(false, true, true, true),
                mappings.stream().map(HeldBytes::hasRoom).toList());
        mappings.get(1).add(32 << 20);
        assertEquals(
                List.of(false, false, false, true),
                mappings.stream().map(HeldBytes::hasRoom).toList());
    }
}
