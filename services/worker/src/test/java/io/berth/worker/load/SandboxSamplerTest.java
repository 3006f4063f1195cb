package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.kernel.CpuTime;
import io.berth.worker.load.SandboxSampler.Sample;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SandboxSamplerTest implements Metered {
    private static final long MS = 1_000_000;

    private final SandboxSampler sampler = new SandboxSampler(1, this);
    private CpuTime total = CpuTime.ZERO;
    private boolean isActive;
    private int readings;

    @Override
    public boolean isActive() {
        return isActive;
    }

    @Override
    public CpuTime cpuTime() {
        readings++;
        return total;
    }

    @Test
    void shouldKeepTheStartApartFromCallsInTheSameRound() {
        use(30, 3);
        assertRound(true, "start 30+3");
        use(20, 2);
        sampler.onReady();
        isActive = true;
        use(5, 1);
        assertRound(true, "start 20+2", "calls 5+1");
        assertRound(true);
    }

    @Test
    void shouldReadAnIdleSandboxOnceMoreAndThenNoLonger() {
        sampler.onReady();
        isActive = true;
        assertRound(true);
        use(5, 0);
        isActive = false;
        assertRound(false, "calls 5+0");
        use(9, 0);
        assertRound(false, "calls 9+0");
        assertRound(false);
        final int before = readings;
        assertRound(false);
        assertEquals(before, readings);
    }

    private void use(final long cpuMs, final long waitMs) {
        total = total.plus(new CpuTime(cpuMs * MS, waitMs * MS));
    }

    private void assertRound(final boolean countsAsActive, final String... expected) {
        final List<Sample> round = new ArrayList<>();
        assertEquals(countsAsActive, sampler.sample(round));
        assertEquals(List.of(expected), round.stream().map(SandboxSamplerTest::describe).toList());
    }

    private static String describe(final Sample sample) {
        return (sample.isStart() ? "start " : "calls ")
                + sample.time().cpuNs() / MS
                + "+"
                + sample.time().waitNs() / MS;
    }
}
