package io.berth.worker.usage;

import static io.berth.worker.usage.Counted.calls;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.activity.Activity;
import io.berth.control.activity.ActivityBook;
import io.berth.control.activity.ActivityQuery;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.VersionActivity;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ActivityBookTest {
    private long nowMs = 600_000;
    private final ActivityBook book = new ActivityBook(() -> nowMs);

    @Test
    void shouldTellTheLastSecondsAndEachMinuteOfTheLastHour() {
        book.add(calls("f", 1, 1));
        nowMs += 60_000;
        book.add(calls("f", 1, 10));
        nowMs += 59 * 60_000;
        book.add(calls("f", 1, 100));
        nowMs += VersionActivity.RECENT_MS;
        book.add(calls("f", 1, 1_000));
        book.add(calls("g", 1, 5));

        final Activity activity = book.query(new ActivityQuery("shop", "f"));
        final VersionActivity version = activity.versions().get(0);
        assertEquals(1, activity.versions().size());
        assertEquals(1_000, version.recent().invocations());
        assertEquals(1_110, version.hour().invocations());
        assertEquals(1_111, version.totals().values().iterator().next().invocations());
        assertEquals(10, activity.minutes().get(0).invocations());
        assertEquals(1_100, activity.minutes().get(59).invocations());
        assertEquals(2_000_000, version.hour().quantileNs(0.5));
    }

    @Test
    void shouldShowATenantNothingOfAnother() {
        book.add(calls("f", 0, 1));
        final Activity activity = book.query(new ActivityQuery("other", ""));

        assertEquals(List.of(), activity.versions());
        assertEquals(Set.of(CallStats.ZERO), Set.copyOf(activity.minutes()));
    }

    @Test
    void shouldForgetTheVersionsThatAreIdleForLongest() {
        for (int version = 0; version <= ActivityBook.MAX_VERSIONS; version++) {
            book.add(calls("f", version, 1));
        }
        final List<VersionActivity> kept = book.query(new ActivityQuery("", "")).versions();

        assertEquals(ActivityBook.MAX_VERSIONS, kept.size());
        assertEquals(1, kept.get(0).version());
    }
}
