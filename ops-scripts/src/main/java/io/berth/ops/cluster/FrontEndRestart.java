package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.ops.local.LocalProcess;
import io.berth.registry.access.AccessClient;
import io.berth.registry.access.FrontEndState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Restarts one front end after another. Each finishes its requests as it does after SIGTERM. */
final class FrontEndRestart {
    /** How long front ends get to find the new leader. */
    private static final Duration SETTLE = Duration.ofSeconds(8);

    private final ServiceRestart all;
    private final AccessClient client;

    FrontEndRestart(final ServiceRestart all) {
        this.all = all;
        client = new AccessClient(all.nodes);
    }

    void run() {
        if (all.local != null) {
            restartLocal(all.local.frontEnds());
            return;
        }
        final List<FrontEndState> known;
        try {
            known = client.await(SETTLE, list -> list.stream().allMatch(FrontEndState::connected));
        } catch (final IOException ex) {
            all.leaveOut(
                    "all front ends",
                    "the leader does not list them ("
                            + Errors.reason(ex)
                            + "); restart them on their hosts");
            return;
        }
        final boolean isAlone = known.stream().filter(FrontEndState::connected).count() == 1;
        for (final FrontEndState one : known) {
            if (one.connected()) {
                all.restart(one.toString(), isAlone, () -> restart(one));
            } else {
                all.leaveOut(one.toString(), "it is down or cut off; restart it on its host");
            }
        }
    }

    private void restartLocal(final LocalFrontEnds frontEnds) {
        final boolean isAlone =
                frontEnds.processes().stream().filter(LocalProcess::isRunning).count() == 1;
        for (final LocalProcess process : frontEnds.processes()) {
            if (process.isRunning()) {
                all.restart(
                        process.name(),
                        isAlone,
                        () -> {
                            frontEnds.restart(process, all.drain.plus(all.limits.stop()));
                            return "";
                        });
            } else {
                all.leaveOut(process.name(), "it is not running; 'berth cluster start' starts it");
            }
        }
    }

    private String restart(final FrontEndState frontEnd) {
        final long order = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        try {
            // Its URL may change, so its successor is recognised as a new run with its key.
            final Set<Long> runs =
                    client.await(Duration.ZERO, list -> true).stream()
                            .map(FrontEndRestart::runOf)
                            .collect(Collectors.toSet());
            final Predicate<FrontEndState> isOutcome =
                    one ->
                            runOf(one) == runOf(frontEnd)
                                    ? one.last().order() == order
                                            && !one.last().restart().refusal().isEmpty()
                                    : one.name().equals(frontEnd.name())
                                            && one.last().ready()
                                            && (one.url().equals(frontEnd.url())
                                                    || !runs.contains(runOf(one)));
            return client
                    .restart(
                            runOf(frontEnd),
                            order,
                            all.drain.plus(all.returnLimit()),
                            list -> list.stream().anyMatch(isOutcome))
                    .stream()
                    .filter(isOutcome)
                    .findFirst()
                    .orElseThrow(() -> ServiceRestart.notBack(frontEnd.toString()))
                    .last()
                    .restart()
                    .refusal();
        } catch (final IOException ex) {
            throw new Failure("stopped at " + frontEnd + ": " + Errors.reason(ex), ex);
        }
    }

    private static long runOf(final FrontEndState frontEnd) {
        return frontEnd.last().restart().run();
    }
}
