package io.berth.bench.latency;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/**
 * Gives each subject of a benchmark one turn in every round. The order rotates, so that a machine
 * whose speed drifts favours none.
 *
 * @param warmUps the number of rounds before the measured ones, whose results are discarded.
 * @param progress receives a line for each round.
 */
public record RoundRunner(int warmUps, int rounds, Consumer<String> progress) {
    /** Measures one subject once. */
    public interface Measurement<S, T, X extends Exception> {
        T of(S subject) throws X;
    }

    /** The results of each subject, in the order of the rounds. */
    public record Results<S, T>(Map<S, List<T>> turns) {
        public List<T> of(final S subject) {
            return turns.get(subject);
        }

        public double[] figures(final S subject, final ToDoubleFunction<T> figure) {
            return of(subject).stream().mapToDouble(figure).toArray();
        }

        public PairedRatio median(final S subject, final ToDoubleFunction<T> figure) {
            return PairedRatio.of(figures(subject, figure));
        }

        public PairedRatio ratio(final S of, final S to, final ToDoubleFunction<T> figure) {
            return PairedRatio.of(figures(of, figure), figures(to, figure));
        }
    }

    /** Runs all rounds. The subjects must be distinct. */
    public <S, T, X extends Exception> Results<S, T> run(
            final String what, final List<S> subjects, final Measurement<S, T, X> measurement)
            throws X {
        final Map<S, List<T>> turns = new LinkedHashMap<>();
        subjects.forEach(subject -> turns.put(subject, new ArrayList<>()));
        for (int round = -warmUps; round < rounds; round++) {
            progress.accept(
                    what + (round < 0 ? ", warm-up" : ", round " + (round + 1) + " of " + rounds));
            for (int i = 0; i < subjects.size(); i++) {
                final S subject = subjects.get(Math.floorMod(round + i, subjects.size()));
                final T result = measurement.of(subject);
                if (round >= 0) {
                    turns.get(subject).add(result);
                }
            }
        }
        return new Results<>(turns);
    }

    /** Like {@link #run}, for turns that measure one number. Keeps the order of the subjects. */
    public <S, X extends Exception> Map<S, double[]> figures(
            final String what, final List<S> subjects, final Measurement<S, Double, X> measurement)
            throws X {
        final Results<S, Double> results = run(what, subjects, measurement);
        final Map<S, double[]> figures = new LinkedHashMap<>();
        subjects.forEach(one -> figures.put(one, results.figures(one, Double::doubleValue)));
        return figures;
    }
}
