package io.berth.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void shouldReturnWhatItSawThoughItIsGoneByTheNextLook() {
        final Iterator<OptionalInt> looks =
                List.of(OptionalInt.empty(), OptionalInt.of(2), OptionalInt.empty()).iterator();

        assertEquals(OptionalInt.of(2), Await.find(LONG, looks::next, () -> false));
    }

    @Test
    void shouldGiveUpOnceItIsHopeless() {
        assertEquals(OptionalInt.empty(), Await.find(LONG, OptionalInt::empty, () -> true));
    }
}
