package io.berth.node.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.cluster.ChangeSignal;
import io.berth.placement.view.ClusterDirectory.Candidate;
import io.berth.placement.view.RecentCode;
import io.berth.requests.CodeHint;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HintPlanTest {
    private static final long OLD = 10;
    private static final long NEW = 11;
    private static final ChangeSignal.Mark SINCE = new ChangeSignal.Mark(OLD, OLD);
    private static final long PYTHON = 1;
    private static final long VERSION = 2;

    private static RecentCode.Function function(final String digest, final long deployedNs) {
        return new RecentCode.Function(
                "acme", digest, 256, PYTHON | VERSION, PYTHON, deployedNs, 0);
    }

    private static Candidate worker(final long id, final long epoch, final long labels) {
        return new Candidate(id, epoch, labels, 1_024, id);
    }

    private static Set<Long> toldOfDeployment(final List<Candidate> workers) {
        return HintPlan.of(SINCE, List.of(function("f", NEW)), workers, function -> 1).keySet();
    }

    @Test
    void shouldTellOnlyTheEmptiestWorkersOfALargeFleet() {
        assertEquals(
                LongStream.rangeClosed(233, 240).boxed().collect(Collectors.toSet()),
                toldOfDeployment(
                        LongStream.rangeClosed(1, 240)
                                .mapToObj(id -> worker(id, OLD, PYTHON))
                                .toList()));
    }

    @Test
    void shouldRespectLabelsAndMemory() {
        final Candidate otherVersion = worker(1, OLD, PYTHON);
        final Candidate noPython = worker(2, NEW, VERSION);
        final Candidate tooSmall = new Candidate(3, NEW, PYTHON | VERSION, 128, 128);
        final Candidate exact = worker(4, OLD, PYTHON | VERSION);

        assertEquals(
                Set.of(4L), toldOfDeployment(List.of(otherVersion, noPython, tooSmall, exact)));
        assertEquals(Set.of(1L), toldOfDeployment(List.of(otherVersion, noPython, tooSmall)));
    }

    @Test
    void shouldTellOnlyANewWorkerOfTheMostRecentFunctions() throws IOException {
        final Map<Long, List<CodeHint>> plan =
                HintPlan.of(
                        SINCE,
                        IntStream.range(0, 100).mapToObj(i -> function("f" + i / 2, OLD)).toList(),
                        List.of(worker(1, OLD, PYTHON), worker(2, NEW, PYTHON)),
                        function -> 7);

        final List<CodeHint> expected =
                IntStream.range(0, CodeHint.MAX_PER_REQUEST)
                        .mapToObj(i -> new CodeHint("acme", "f" + i, 256, 7))
                        .toList();
        assertEquals(Map.of(2L, expected), plan);
        assertEquals(expected, CodeHint.decode(CodeHint.encode(expected)));
    }

    @Test
    void shouldLeaveOutCodeThatIsLargeOrMissing() {
        final long most = HintPlan.MAX_ZIP_BYTES;
        final Map<String, Long> sizes =
                Map.of("huge", most + 1, "lost", -1L, "large", most - 1, "two", 2L, "one", 1L);
        final List<RecentCode.Function> functions =
                List.of("huge", "lost", "large", "two", "one").stream()
                        .map(digest -> function(digest, NEW))
                        .toList();

        assertEquals(
                List.of("large", "one"),
                HintPlan.of(
                                SINCE,
                                functions,
                                List.of(worker(1, OLD, PYTHON)),
                                function -> sizes.get(function.digest()))
                        .get(1L)
                        .stream()
                        .map(CodeHint::digest)
                        .toList());
    }
}
