package io.berth.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.protocol.FunctionPageEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.VersionPageEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A command that reaches a new cluster before its initialisation must ask again, also for a list.
 */
class EarlyResponsesTest {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1_024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    private boolean isTooEarly(final int templateId) {
        return AdminAnswers.isTooEarly(
                new AdminAnswers().read(templateId, templateId, buffer, 0, 0));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_INITIALISED", "NONE"})
    void shouldRecogniseAListOfVersions(final RejectReason reason) {
        new VersionPageEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .reason(reason)
                .qualifiersCount(0);

        assertEquals(reason != RejectReason.NONE, isTooEarly(VersionPageEncoder.TEMPLATE_ID));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_INITIALISED", "NONE"})
    void shouldRecogniseAListOfFunctions(final RejectReason reason) {
        new FunctionPageEncoder()
                .wrapAndApplyHeader(buffer, 0, header)
                .reason(reason)
                .functionsCount(0);

        assertEquals(reason != RejectReason.NONE, isTooEarly(FunctionPageEncoder.TEMPLATE_ID));
    }
}
