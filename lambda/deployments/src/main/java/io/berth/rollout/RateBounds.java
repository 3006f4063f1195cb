package io.berth.rollout;

/**
 * Bounds for the probability of an event, from how often it has happened in independent trials.
 *
 * <p>An ordinary confidence interval is valid for one look. These bounds may be consulted after
 * every trial: the probability that they <em>ever</em> exclude the true value is at most the given
 * risk. They exclude a value once the Krichevsky-Trofimov mixture is 1/risk times as likely as it,
 * which by Ville's inequality happens to the true value with at most that probability. The mixture
 * is at least the maximum likelihood divided by 2 sqrt(n), which gives the formula in {@link #of}.
 */
record RateBounds(double low, double high) {
    private static final int BISECTIONS = 40;

    static RateBounds of(final long events, final long trials, final double risk) {
        if (trials == 0) {
            return new RateBounds(0, 1);
        }
        final double observed = (double) events / trials;
        final double maxDivergence = Math.log(2 * Math.sqrt(trials) / risk) / trials;
        return new RateBounds(edge(observed, 0, maxDivergence), edge(observed, 1, maxDivergence));
    }

    private static double edge(
            final double observed, final double end, final double maxDivergence) {
        double inside = observed;
        double outside = end;
        for (int i = 0; i < BISECTIONS; i++) {
            final double middle = (inside + outside) / 2;
            if (term(observed, middle) + term(1 - observed, 1 - middle) < maxDivergence) {
                inside = middle;
            } else {
                outside = middle;
            }
        }
        return outside;
    }

    /** One of the two terms of the Kullback-Leibler divergence. */
    private static double term(final double observed, final double assumed) {
        return observed == 0 ? 0 : observed * Math.log(observed / assumed);
    }
}
