package io.berth.front.figures;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.FunctionName;
import io.berth.control.ControlJson;
import io.berth.control.activity.CallStats;
import io.berth.control.activity.Increment;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServerMeterTest {
    private static final FunctionName MODEL = new FunctionName("shop", "model");

    private final List<Increment> recorded = new CopyOnWriteArrayList<>();
    private final ServerMeter meter = new ServerMeter();

    ServerMeterTest() {
        meter.start((batch, isLast) -> recorded.addAll(batch));
    }

    private HttpActivity answerTo(final HttpQuery query) throws IOException {
        final HttpActivity answer = new HttpFigures().query(query).with(meter.query(query));
        return ControlJson.read(ControlJson.write(answer), HttpActivity.class);
    }

    @Test
    void shouldHandOverEveryRequestOnceWhileBatchesAreTaken() {
        final long counted =
                IntStream.range(0, 2).parallel().mapToLong(i -> countUntilABatch()).sum();
        meter.close();

        assertEquals(counted, recorded.stream().mapToLong(one -> one.stats().invocations()).sum());
    }

    private long countUntilABatch() {
        long counted = 0;
        for (; recorded.isEmpty(); counted++) {
            meter.count(MODEL, 1, null);
        }
        meter.count(MODEL, 1, null);
        return counted + 1;
    }

    @Test
    void shouldAddUpTheErrorsAndTimeoutsOfSeveralFrontEnds() throws IOException {
        meter.count(MODEL, 1_000, null);
        meter.count(MODEL, 2_000, "the server failed: it closed the connection");
        meter.count(MODEL, 3_000, "the server did not respond in time");
        meter.close();
        final HttpActivity one = answerTo(new HttpQuery("", ""));

        final HttpActivity sum = HttpActivity.sum(List.of(one, one), Map.of(), Map.of());

        assertEquals(
                new CallStats(6, 4, 2, 0, 0, 12_000, 0, 0, new long[] {6}),
                sum.served().get(0).versions().get(0).hour());
        assertEquals(List.of(), answerTo(new HttpQuery("blog", "")).served());
    }

    @Test
    void shouldReadTheAnswerOfAnOlderFrontEnd() throws IOException {
        meter.close();
        final String old =
                "{'routes':[],'minutes':{},'totals':{},'frontEnds':[],'unanswered':{},'absent':{}}";

        assertEquals(
                List.of(),
                ControlJson.read(old.replace('\'', '"').getBytes(UTF_8), HttpActivity.class)
                        .served());
    }
}
