package io.berth.placement.message;

import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.TenantDocumentEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * Requests and responses that concern a tenant's document, a file in the code store of which the
 * state machine knows only the digest. An empty digest means that there is no document.
 */
public final class DocumentMessages {
    private DocumentMessages() {}

    /** Replaces the tenant's document if it is still {@code expected}. */
    public record SetTenantDocument(
            long sessionId, long correlationId, String tenant, String expected, String document)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(237, timestampNs).add(sessionId).add(correlationId).add(tenant);
            log.digest.add(expected).add(document);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.setTenantDocument(this);
            }
        }
    }

    /** Asks for the digest of the tenant's document. */
    public record DescribeTenantDocument(long sessionId, long correlationId, String tenant)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(238, timestampNs).add(sessionId).add(correlationId).add(tenant);
            log.core.operators.describeTenantDocument(sessionId, correlationId, tenant);
        }
    }

    /** The digest of a tenant's document. */
    public static final class TenantDocument extends OperatorMessages.OperatorMessage {
        public String document = "";

        public TenantDocument() {
            super(239);
        }

        @Override
        void digest(final StateDigest digest) {
            super.digest(digest);
            digest.add(document);
        }

        @Override
        int write(final MutableDirectBuffer buffer) {
            return new TenantDocumentEncoder()
                    .wrapAndApplyHeader(buffer, 0, header)
                    .correlationId(correlationId)
                    .document(document)
                    .encodedLength();
        }
    }
}
