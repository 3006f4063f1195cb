package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.state.StoredFormat;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelWatchTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the nodes can still roll back, 3 3 3, 4 4, 3",
        "all processes are upgraded, 4 4 4, 4 4, 4",
        "one node is down and one lags, 0 3 4, 4 4, 4",
        "all nodes are down, 0 0 0, 4 4, 3",
        "a member is down or older, 4 4 4, 4 0, 3",
        "the leader is the oldest, 99 99 99, 99 99, " + StoredFormat.NEWEST_LEVEL
    })
    void shouldFollowTheNodesAsFarAsEveryMemberCan(
            final String situation, final String nodes, final String members, final int level) {
        assertEquals(level, new LevelWatch(levels(nodes), levels(members)).possible(3));
    }

    private static List<IntSupplier> levels(final String numbers) {
        return Stream.of(numbers.split(" "))
                .<IntSupplier>map(number -> () -> Integer.parseInt(number))
                .toList();
    }
}
