package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.state.Command;
import io.berth.requests.ProvisionedMemory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProvisionedMeterTest {
    private final List<Long> mbMs = new ArrayList<>();
    private CompletableFuture<List<ProvisionedMemory>> next;
    private final ProvisionedMeter meter =
            new ProvisionedMeter(
                    () -> next,
                    (command, applied) ->
                            ((Command.AddUsage) command)
                                    .amounts()
                                    .forEach(amount -> mbMs.add(amount.usage().provisionedMbMs())));

    private void sample(final long seconds, final long... versionsMb) {
        next =
                CompletableFuture.completedFuture(
                        LongStream.of(versionsMb)
                                .mapToObj(mb -> new ProvisionedMemory("shop", "f", mb))
                                .toList());
        meter.poll(seconds * 1_000);
    }

    @Test
    void shouldCountOnlyWhatWasProvisionedAtBothEndsOfAnInterval() {
        sample(100, 128, 128);
        sample(105, 9_999);
        sample(110, 512);
        sample(120, 128);
        sample(130);
        sample(140, 128);

        assertEquals(List.of(256 * 10_000L, 128 * 10_000L), mbMs);
    }

    @Test
    void shouldBridgeOnlyAShortTimeWithoutALeader() {
        sample(0, 100);
        next = CompletableFuture.failedFuture(new IOException("no leader"));
        meter.poll(10_000);
        sample(20, 100);
        sample(3_600, 100);

        assertEquals(List.of(100 * 20_000L, 100 * 30_000L), mbMs);
    }
}
