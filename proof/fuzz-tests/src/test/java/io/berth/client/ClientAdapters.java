package io.berth.client;

import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.DigestMarkDecoder;
import io.berth.schemas.protocol.FunctionPageDecoder;
import io.berth.schemas.protocol.PageOfInvocationsDecoder;
import io.berth.schemas.protocol.PolicyReplyDecoder;
import io.berth.schemas.protocol.StatusReplyDecoder;
import io.berth.schemas.protocol.TenantDocumentDecoder;
import io.berth.schemas.protocol.TenantPageDecoder;
import io.berth.schemas.protocol.VersionPageDecoder;
import io.berth.schemas.protocol.WorkerPageDecoder;
import org.agrona.DirectBuffer;

/** The decoders of what operators are answered. */
public final class ClientAdapters {
    private static final int[] ANSWERS = {
        AdminResultDecoder.TEMPLATE_ID,
        FunctionPageDecoder.TEMPLATE_ID,
        WorkerPageDecoder.TEMPLATE_ID,
        StatusReplyDecoder.TEMPLATE_ID,
        DigestMarkDecoder.TEMPLATE_ID,
        TenantPageDecoder.TEMPLATE_ID,
        PageOfInvocationsDecoder.TEMPLATE_ID,
        PolicyReplyDecoder.TEMPLATE_ID,
        VersionPageDecoder.TEMPLATE_ID,
        TenantDocumentDecoder.TEMPLATE_ID,
    };

    private ClientAdapters() {}

    /**
     * An answer to an operator of sound structure, read as what the operator waits for.
     *
     * @param reader which answer is waited for.
     * @return what was read, null: something else.
     */
    public static Object readAnswer(
            final int reader,
            final int templateId,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final long correlationId) {
        final AdminAnswers answers = new AdminAnswers();
        return answers.isCurrent(buffer, offset, length)
                ? answers.read(
                        ANSWERS[reader % ANSWERS.length], templateId, buffer, offset, correlationId)
                : null;
    }
}
