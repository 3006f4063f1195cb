package io.berth.front.pool;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.berth.client.loans.PoolLane;
import io.berth.front.http.PassRecord;
import io.berth.metrics.Samples;
import java.util.Map;

/** Counts the requests and tokens of pools, by team and model. Thread-safe. */
public final class PoolMeter {
    /**
     * Beyond this many, those that were used least are dropped. Prometheus takes that for a reset.
     */
    private static final int MAX_LANES = 8_192;

    private final Map<PoolLane, Totals> lanes =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(MAX_LANES)
                    .<PoolLane, Totals>build()
                    .asMap();

    private record Totals(
            long requests,
            long unserved,
            long queuedNs,
            long prompt,
            long cached,
            long completion) {
        Totals plus(final Totals other) {
            return new Totals(
                    requests + other.requests,
                    unserved + other.unserved,
                    queuedNs + other.queuedNs,
                    prompt + other.prompt,
                    cached + other.cached,
                    completion + other.completion);
        }
    }

    void count(final PoolLane lane, final PassRecord request) {
        final PassRecord.Tokens tokens =
                request.tokens == null ? PassRecord.Tokens.NONE : request.tokens;
        lanes.merge(
                lane,
                new Totals(
                        1,
                        request.server == null && request.reason != null ? 1 : 0,
                        request.queuedNs,
                        tokens.prompt(),
                        tokens.cached(),
                        tokens.completion()),
                Totals::plus);
    }

    /** Adds metrics that name tenants, which only operators may see. */
    public void collect(final Samples samples) {
        lanes.forEach(
                (lane, totals) -> {
                    final String[] function = lane.function().split("/", 2);
                    final String[] labels = {
                        "tenant",
                        function[0],
                        "function",
                        function[1],
                        "team",
                        lane.team(),
                        "model",
                        lane.model()
                    };
                    samples.add(
                            "berth_pool_requests_total",
                            "Requests for a pool that have ended",
                            totals.requests,
                            labels);
                    samples.add(
                            "berth_pool_unserved_requests_total",
                            "Those of them that no server has got",
                            totals.unserved,
                            labels);
                    samples.add(
                            "berth_pool_queue_seconds_total",
                            "Time for which they have waited for a slot",
                            totals.queuedNs / 1e9,
                            labels);
                    samples.add(
                            "berth_pool_prompt_tokens_total",
                            "Tokens of prompts, as the servers report them",
                            totals.prompt,
                            labels);
                    samples.add(
                            "berth_pool_cached_tokens_total",
                            "Those of them that a server had in its cache",
                            totals.cached,
                            labels);
                    samples.add(
                            "berth_pool_completion_tokens_total",
                            "Tokens that the servers have generated",
                            totals.completion,
                            labels);
                });
    }
}
