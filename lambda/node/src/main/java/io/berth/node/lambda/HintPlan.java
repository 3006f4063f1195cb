package io.berth.node.lambda;

import io.berth.cluster.ChangeSignal;
import io.berth.placement.view.ClusterDirectory.Candidate;
import io.berth.placement.view.RecentCode;
import io.berth.requests.CodeHint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Decides which workers are told about which functions after a change. */
final class HintPlan {
    /** The number of workers that prepare for a deployment. */
    static final int WORKERS_PER_DEPLOYMENT = 8;

    /** The most code that one request makes a worker fetch, as zips. */
    static final long MAX_ZIP_BYTES = 32 << 20;

    private HintPlan() {}

    /**
     * Returns the hints by worker ID. A new worker hears of the most recently active functions that
     * it can run, and the emptiest workers hear of a deployment.
     *
     * @param functions the most recently active function first.
     * @param zipBytes returns the size of a function's zips, or a negative number if it is unknown.
     */
    static Map<Long, List<CodeHint>> of(
            final ChangeSignal.Mark since,
            final List<RecentCode.Function> functions,
            final List<Candidate> workers,
            final ToLongFunction<RecentCode.Function> zipBytes) {
        final List<Candidate> emptiestFirst = new ArrayList<>(workers);
        emptiestFirst.sort(Comparator.comparingLong(Candidate::freeMb).reversed());
        final Map<Long, List<CodeHint>> plan = new LinkedHashMap<>();
        for (final RecentCode.Function function : functions) {
            final List<Candidate> chosen = choose(since, function, emptiestFirst);
            final long bytes = chosen.isEmpty() ? -1 : zipBytes.applyAsLong(function);
            if (bytes < 0 || bytes > MAX_ZIP_BYTES) {
                continue;
            }
            final CodeHint hint =
                    new CodeHint(function.tenant(), function.digest(), function.memoryMb(), bytes);
            for (final Candidate worker : chosen) {
                final List<CodeHint> hints =
                        plan.computeIfAbsent(worker.id(), id -> new ArrayList<>());
                if (hints.size() < CodeHint.MAX_PER_REQUEST
                        && !hints.contains(hint)
                        && hints.stream().mapToLong(CodeHint::zipBytes).sum() + bytes
                                <= MAX_ZIP_BYTES) {
                    hints.add(hint);
                }
            }
        }
        return plan;
    }

    private static List<Candidate> choose(
            final ChangeSignal.Mark since,
            final RecentCode.Function function,
            final List<Candidate> emptiestFirst) {
        List<Candidate> able = thatFit(emptiestFirst, function.labels(), function.memoryMb());
        if (able.isEmpty()) {
            able = thatFit(emptiestFirst, function.requiredLabels(), function.memoryMb());
        }
        final int emptiest =
                function.deployedNs() > since.timestampNs() ? WORKERS_PER_DEPLOYMENT : 0;
        final List<Candidate> chosen = new ArrayList<>();
        for (int i = 0; i < able.size(); i++) {
            if (i < emptiest || isNew(able.get(i), since)) {
                chosen.add(able.get(i));
            }
        }
        return chosen;
    }

    /** Returns whether the worker first registered after the mark, as opposed to reconnecting. */
    static boolean isNew(final Candidate worker, final ChangeSignal.Mark since) {
        return worker.firstEpoch() > since.registrationEpoch();
    }

    private static List<Candidate> thatFit(
            final List<Candidate> workers, final long labels, final int memoryMb) {
        return workers.stream()
                .filter(one -> (one.labels() & labels) == labels && one.memoryMb() >= memoryMb)
                .toList();
    }
}
