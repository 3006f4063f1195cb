package io.berth.node.member;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.placement.state.ClusterSettings;
import io.berth.wire.PayloadLimits;
import java.security.SecureRandom;

/** Reads a new cluster's initial settings (rule 33). Later starts use those in the Raft log. */
final class ClusterConfiguration {
    static final String PREFIX = "berth.cell.";
    private static final long MS = 1_000_000L;
    private static final long SECOND = 1_000 * MS;
    private static final long HOUR = 3_600 * SECOND;

    private ClusterConfiguration() {}

    static ClusterSettings read(final ProcessProperties from, final SecureRandom random) {
        return ClusterSettings.defaults(0, 0, 0).with(settings -> read(from, random, settings));
    }

    private static void read(
            final ProcessProperties from,
            final SecureRandom random,
            final ClusterSettings.Draft s) {
        s.workerLongGraceNs =
                duration(from, "worker.long.grace", s.workerLongGraceNs, 100 * MS, HOUR);
        s.workerShortGraceNs =
                duration(from, "worker.short.grace", s.workerShortGraceNs, 100 * MS, HOUR);
        s.leaseNs = duration(from, "lease", s.leaseNs, 100 * MS, HOUR);
        if (s.leaseNs >= s.workerShortGraceNs / 100 * 99) {
            throw new ConfigurationException(
                    "berth.cell.lease must be below 0.99 of berth.cell.worker.short.grace (rule 24)");
        }
        if (s.workerShortGraceNs > s.workerLongGraceNs) {
            throw new ConfigurationException(
                    "berth.cell.worker.short.grace must not be above berth.cell.worker.long.grace");
        }
        s.seed = seed(from, random);
        s.secretKeyHigh = random.nextLong();
        s.secretKeyLow = random.nextLong();
        s.clientGraceNs = duration(from, "client.grace", s.clientGraceNs, 100 * MS, HOUR);
        s.workerSilenceNs = duration(from, "worker.silence", s.workerSilenceNs, 100 * MS, HOUR);
        s.placementExpiryNs =
                duration(from, "placement.expiry", s.placementExpiryNs, 10 * MS, HOUR);
        s.timeoutMarginNs = duration(from, "timeout.margin", s.timeoutMarginNs, SECOND, HOUR);
        s.startTimeoutNs = duration(from, "start.timeout", s.startTimeoutNs, 10 * MS, HOUR);
        s.tickNs = duration(from, "tick", s.tickNs, 10 * MS, 500 * MS);
        s.fastTickNs = duration(from, "fast.tick", s.fastTickNs, 10 * MS, 500 * MS);
        s.tenantConcurrency = number(from, "tenant.concurrency", s.tenantConcurrency, 10_000_000);
        s.maxClients = number(from, "max.clients", s.maxClients, 1 << 20);
        s.maxRequestSlots = number(from, "max.request.slots", s.maxRequestSlots, 1 << 20);
        s.maxTenants = number(from, "max.tenants", s.maxTenants, 1 << 20);
        s.maxFunctions = number(from, "max.functions", s.maxFunctions, 1 << 20);
        s.maxWorkers = number(from, "max.workers", s.maxWorkers, 1 << 20);
        s.maxSandboxes = number(from, "max.sandboxes", s.maxSandboxes, 1 << 20);
        s.maxInvocations = number(from, "max.invocations", s.maxInvocations, 1 << 20);
        s.maxStartsPerWorker = number(from, "max.starts.per.worker", s.maxStartsPerWorker, 10_000);
        final long payload =
                from.size(PREFIX + "max.payload", PayloadLimits.WHOLE, 0, PayloadLimits.WHOLE);
        s.maxPayloadLength = PayloadLimits.meantBy((int) payload);
        s.bestOf = number(from, "best.of", s.bestOf, 64);
    }

    private static long seed(final ProcessProperties properties, final SecureRandom random) {
        final String text = properties.text(PREFIX + "seed");
        if (text == null) {
            return random.nextLong();
        }
        try {
            return Long.parseLong(text);
        } catch (final NumberFormatException e) {
            throw ProcessProperties.bad(PREFIX + "seed", text, "a whole number of 64 bits");
        }
    }

    private static long duration(
            final ProcessProperties properties,
            final String name,
            final long defaultNs,
            final long minNs,
            final long maxNs) {
        return properties.durationNs(PREFIX + name, defaultNs, minNs, maxNs);
    }

    private static int number(
            final ProcessProperties properties,
            final String name,
            final int defaultValue,
            final int max) {
        return properties.number(PREFIX + name, defaultValue, 1, max);
    }
}
