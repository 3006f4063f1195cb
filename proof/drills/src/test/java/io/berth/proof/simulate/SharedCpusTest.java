package io.berth.proof.simulate;

import static io.berth.simulation.model.VirtualTime.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedCpusTest {
    private final Timeline time = new Timeline(false, 1);
    private final List<Long> endsMs = new ArrayList<>();

    @Test
    void shouldShareTheCoresEquallyAndGiveAJobAtMostOne() {
        final SharedCpus cpus = new SharedCpus(time, 2, 1);
        final SharedCpus.Job longest = begin(cpus, 30, 0);
        begin(cpus, 10, 0);
        begin(cpus, 10, 0);
        begin(cpus, 10, 5);

        assertEquals(List.of(20L, 20L, 25L, 40L), run(cpus));
        assertEquals(60 * MS, cpus.usedNs(), 10);
        assertEquals(30 * MS, longest.cpuNs, 10);
        assertEquals(10 * MS, longest.waitNs, 10);
    }

    @Test
    void shouldTellASlowCoreFromACrowdedOne() {
        final SharedCpus slow = new SharedCpus(time, 1, 0.5);
        final SharedCpus.Job onSlow = begin(slow, 10, 10);
        final SharedCpus crowded = new SharedCpus(time, 0.5, 1);
        final SharedCpus.Job onCrowded = begin(crowded, 10, 10);

        run(slow);

        assertEquals(List.of(30L, 30L), run(crowded));
        assertEquals(List.of(20.0, 0.0), List.of(onSlow.cpuNs / MS, onSlow.waitNs / MS));
        assertEquals(List.of(10.0, 10.0), List.of(onCrowded.cpuNs / MS, onCrowded.waitNs / MS));
    }

    @Test
    void shouldSlowOnlyTheComputingPartOfLongJobs() {
        final SharedCpus cpus = new SharedCpus(time, 1, 1);
        for (int i = 0; i < 4; i++) {
            begin(cpus, 1_000, 1_000);
        }

        // Four seconds of work on one core, each job with a second of waiting in between.
        assertEquals(List.of(4_000L, 4_000L, 4_000L, 4_000L), run(cpus));
    }

    @Test
    void shouldGiveTheCoreOfAnAbortedJobToTheOthers() {
        final SharedCpus cpus = new SharedCpus(time, 1, 1);
        final SharedCpus.Job aborted = begin(cpus, 10, 0);
        begin(cpus, 10, 0);
        time.at(4 * MS, () -> cpus.abort(aborted));

        assertEquals(List.of(12L), run(cpus));
    }

    private SharedCpus.Job begin(final SharedCpus cpus, final long cpuMs, final long blockedMs) {
        final SharedCpus.Job job =
                new SharedCpus.Job(() -> endsMs.add(Math.round((double) time.nowNs() / MS)));
        cpus.begin(job, cpuMs * MS, blockedMs * MS);
        return job;
    }

    private List<Long> run(final SharedCpus cpus) {
        while (cpus.jobs() > 0) {
            time.step();
        }
        return endsMs;
    }
}
