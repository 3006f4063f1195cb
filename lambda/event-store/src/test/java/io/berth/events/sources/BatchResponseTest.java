package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.state.RunResult;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchResponseTest {
    private static String failures(
            final RunResult.Kind kind, final boolean isReported, final String body) {
        return BatchResponse.failures(
                        RunResult.of(kind, body.replace('`', '"')),
                        isReported,
                        List.of("a", "b"),
                        JsonNode::asText)
                .toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        '' | {}
        null | {}
        `` | {}
        {} | {}
        {`batchItemFailures`:null} | {}
        {`batchItemFailures`:[]} | {}
        {`batchItemFailures`:[{`itemIdentifier`:`b`}]} | {1}
        {`batchItemFailures`:[{`itemIdentifier`:`c`}]} | {0, 1}
        {`batchItemFailures`:[{`itemIdentifier`:``}]} | {0, 1}
        {`batchItemFailures`:[{`itemIdentifier`:null}]} | {0, 1}
        {`batchItemFailures`:[{`id`:`b`}]} | {0, 1}
        {`batchItemFailures`:`b`} | {0, 1}
        [] | {0, 1}
        {} trailing | {0, 1}
        """)
    void shouldFailTheWholeBatchUnlessTheReportIsValid(final String body, final String failed) {
        assertEquals(failed, failures(RunResult.Kind.SUCCESS, true, body));
        assertEquals("{}", failures(RunResult.Kind.SUCCESS, false, body));
        assertEquals("{0, 1}", failures(RunResult.Kind.ERROR, true, body));
    }
}
