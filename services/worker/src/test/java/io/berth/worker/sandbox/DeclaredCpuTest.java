package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.CpuTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeclaredCpuTest {
    private long nowNs = -7_000;

    @Test
    void shouldCountTheShareOfEachRunWhileItGoesOn() {
        final DeclaredCpu cpu = DeclaredCpu.of(DeclaredCpu.code(500), () -> nowNs);
        nowNs += 50_000;
        cpu.runsChanged(1);
        nowNs += 10_000;
        cpu.runsChanged(1);
        nowNs += 10_000;
        assertEquals(new CpuTime(15_000, 0), cpu.cpuTime());

        cpu.runsChanged(-1);
        nowNs += 2_000;
        cpu.runsChanged(-1);
        nowNs += 50_000;

        assertTrue(cpu.isActive(), "the end of the runs has not been read");
        assertEquals(new CpuTime(16_000, 0), cpu.cpuTime());
        assertFalse(cpu.isActive());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "notes", "millicores=", "millicores=0", "millicores=99999999999"})
    void shouldDeclareNothingForOtherCode(final String code) {
        assertNull(DeclaredCpu.of(code, () -> nowNs));
    }
}
