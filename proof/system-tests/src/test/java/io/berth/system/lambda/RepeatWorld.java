package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.invoker.AttemptLookup;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.invoker.OnceInvoker;
import io.berth.repeat.AttemptQuery;
import io.berth.repeat.Search;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.CallAttributes;
import io.berth.wire.ResultAttributes;
import io.berth.worker.repeat.AttemptLedger;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The real ledgers and front ends, with every message between them a step that a test may delay.
 */
final class RepeatWorld implements Invoker, AttemptLookup {
    private static final FunctionName FUNCTION =
            new FunctionName("default", "us-east-1", "f", null);
    static final byte[] RESULT = "done".getBytes(UTF_8);

    final List<Runnable> steps = new ArrayList<>();
    final Map<Long, AttemptLedger> workers = new LinkedHashMap<>();
    final List<OnceInvoker> frontEnds = new ArrayList<>();
    final SplittableRandom random;
    final List<Runnable> running = new ArrayList<>();
    long nowNs = TimeUnit.DAYS.toNanos(1);
    int silentPercent;
    int throttledPercent;
    int runs;
    int looks;
    private long lostNs;
    private long roster;
    private long token;

    RepeatWorld(final long seed) {
        random = new SplittableRandom(seed);
        join();
        join();
        for (int i = 0; i < 2; i++) {
            frontEnds.add(new OnceInvoker(this, this, () -> nowNs));
            attempt(i, "warm-up " + i, 1);
        }
        finish();
        runs = 0;
        looks = 0;
    }

    void join() {
        final AttemptLedger ledger = new AttemptLedger(() -> nowNs, 16, 1_024);
        ledger.onWelcome(++roster, 0, roster);
        workers.put(roster, ledger);
    }

    void loseOldest() {
        workers.remove(workers.keySet().iterator().next());
        lostNs = nowNs;
    }

    CompletableFuture<InvocationResult> attempt(
            final int frontEnd, final String id, final int number) {
        return frontEnds
                .get(frontEnd)
                .invoke(
                        new Invocation(
                                FUNCTION, new byte[0], InvokeOptions.defaults(), id, number));
    }

    void step(final int index) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(2);
        steps.remove(index).run();
    }

    void endRuns() {
        steps.addAll(running);
        running.clear();
    }

    void finish() {
        for (int i = 0; !steps.isEmpty() || !running.isEmpty(); i++) {
            assertTrue(i < 100_000, "an attempt goes on for ever");
            endRuns();
            step(0);
        }
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        final CompletableFuture<InvocationResult> result = new CompletableFuture<>();
        steps.add(() -> place(call.options().attributes().identity(), result));
        return result;
    }

    private void place(
            final CallAttributes.Attempt attempt,
            final CompletableFuture<InvocationResult> result) {
        if (workers.isEmpty() || random.nextInt(100) < throttledPercent) {
            result.complete(
                    end(
                            ClientEnd.NOT_RUN,
                            EndReason.NO_CAPACITY,
                            new byte[0],
                            ResultAttributes.NONE));
            return;
        }
        final AttemptLedger worker =
                List.copyOf(workers.values()).get(random.nextInt(workers.size()));
        final long own = ++token;
        final byte[] refusal =
                worker.admit(own, attempt.request(), attempt.number(), attempt.roster(), 3);
        if (refusal != null) {
            steps.add(
                    () ->
                            result.complete(
                                    end(
                                            ClientEnd.RAN,
                                            EndReason.FUNCTION_ERROR,
                                            refusal,
                                            ResultAttributes.HELD_BACK)));
            return;
        }
        runs++;
        running.add(
                () -> {
                    worker.onAnswered(own, own, 1, RunEnd.COMPLETED, ResultAttributes.NONE, RESULT);
                    result.complete(
                            end(ClientEnd.RAN, EndReason.NONE, RESULT, ResultAttributes.NONE));
                });
    }

    private static InvocationResult end(
            final ClientEnd end,
            final EndReason reason,
            final byte[] body,
            final ResultAttributes attributes) {
        return new InvocationResult(
                end,
                reason,
                body,
                PlacementKind.NONE,
                0,
                0,
                1,
                0,
                0,
                0,
                0,
                EndReason.NONE,
                0,
                0,
                0,
                "",
                attributes,
                3);
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return invoke(call).thenApply(result -> ResultStream.of(new byte[0], result));
    }

    @Override
    public CompletableFuture<Answer> look(final Question question, final long afterMs) {
        looks++;
        nowNs += TimeUnit.MILLISECONDS.toNanos(afterMs);
        final CompletableFuture<Answer> answer = new CompletableFuture<>();
        final long only = question.workerId();
        final AttemptQuery look =
                new AttemptQuery(
                        AttemptQuery.requestOf(question.tenant(), question.request()),
                        question.attempt(),
                        question.reachMs(),
                        0,
                        roster);
        final Search search =
                new Search(
                        roster,
                        only != 0
                                || TimeUnit.NANOSECONDS.toMillis(nowNs - lostNs) <= look.reachMs());
        final List<Long> asked = new ArrayList<>(workers.keySet());
        asked.removeIf(id -> only != 0 && id != only);
        steps.add(() -> askNext(asked, look, search, answer));
        return answer;
    }

    private void askNext(
            final List<Long> asked,
            final AttemptQuery look,
            final Search search,
            final CompletableFuture<Answer> answer) {
        if (asked.isEmpty()) {
            answer.complete(new Answer(search.sighting(), null));
            return;
        }
        final Answer said = ask(look.to(asked.remove(random.nextInt(asked.size()))));
        search.add(said.sighting());
        steps.add(
                said.sighting().isRun()
                        ? () -> answer.complete(said)
                        : () -> askNext(asked, look, search, answer));
    }

    private Answer ask(final AttemptQuery look) {
        if (!workers.containsKey(look.workerId()) || random.nextInt(100) < silentPercent) {
            return Answer.NONE;
        }
        try {
            return Answer.read(
                    new ByteArrayInputStream(
                            workers.get(look.workerId()).answer(look.toBytes()).join()));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
