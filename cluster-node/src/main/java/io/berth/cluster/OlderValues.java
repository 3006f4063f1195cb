package io.berth.cluster;

import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;

/** Replaces enum values of schema version 3 by the closest ones that older peers know. */
final class OlderValues {
    private OlderValues() {}

    static RejectReason reason(final RejectReason reason) {
        return reason == RejectReason.TENANT_MEMORY ? RejectReason.TENANT_CONCURRENCY : reason;
    }

    static RejectReason cause(final RejectReason cause) {
        return cause == RejectReason.NO_CPU || cause == RejectReason.NO_START_SLOT
                ? RejectReason.SANDBOX_EXPECTED
                : reason(cause);
    }

    static StartCause cause(final StartCause cause) {
        return cause == StartCause.REBALANCE ? StartCause.EXPECTED : cause;
    }
}
