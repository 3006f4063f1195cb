package io.berth.front.lookup;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.protocol.LeaderContact;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutageLogTest {
    private long second;
    private long heardSecond;

    @Test
    void shouldLogEachPhaseOfAnOutageOnce() {
        final List<String> lines = new ArrayList<>();
        final LeaderWatch leader =
                new LeaderWatch(
                        () ->
                                new LeaderContact(
                                        SECONDS.toNanos(heardSecond), 1, SECONDS.toNanos(40)),
                        () -> SECONDS.toNanos(second));
        final OutageLog log = new OutageLog(leader, line -> lines.add(second + " " + line));

        for (; second < 70; second++) {
            heardSecond = second < 60 ? 0 : second;
            log.poll();
        }

        assertEquals(
                List.of(
                        "5 "
                                + LeaderWatch.AWAY
                                + ": only warm functions are served, for up to 35 s",
                        "40 "
                                + LeaderWatch.AWAY
                                + ", and the outage policy has expired: calls are refused",
                        "60 the cluster responds again, and all functions are served"),
                lines);
    }
}
