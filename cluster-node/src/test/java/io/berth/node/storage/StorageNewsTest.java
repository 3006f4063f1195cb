package io.berth.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StorageNewsTest {
    private static final long MB = 1 << 20;

    private final StorageNews news = new StorageNews(new StorageRules(64 * MB, 16 * MB, 1));

    @Test
    void shouldTellEachThingOnceOnTheWayDownAndBack() {
        assertEquals(
                List.of(
                        "only 1023 MiB free: free space before calls are held back",
                        "only 500 MiB free: free space before calls are held back",
                        "only 250 MiB free: free space before calls are held back",
                        "only 125 MiB free: free space before calls are held back",
                        "only 63 MiB free, so clients hold back new calls: free space",
                        "only 31 MiB free, so clients hold back new calls: free space",
                        "128 MiB free, so clients send new calls again; free more space",
                        "2048 MiB free, which is enough again"),
                told(
                        5000, 1024, 1023, 600, 500, 300, 250, 130, 125, 64, 63, 40, 31, 65, 63, 127,
                        128, 70, 1100, 2047, 2048, 1024));
    }

    private List<String> told(final long... freeMb) {
        final List<String> told = new ArrayList<>();
        for (final long free : freeMb) {
            final String said = news.next(free * MB, 0);
            if (said != null) {
                told.add(said);
            }
        }
        return told;
    }
}
