package io.berth.worker.protocol;

import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.StopSandboxDecoder;
import org.agrona.DirectBuffer;

/**
 * Filters the balancer's messages by leadership term, registration and command number, so that only
 * current commands are applied, in order (rules 5, 6 and 19).
 */
final class CommandFilter {
    private final Registration registration;
    private final Resync resync;

    /** Decodes the leading fields that all commands share; other messages lack only the number. */
    private final StopSandboxDecoder head = new StopSandboxDecoder();

    CommandFilter(final Registration registration, final Resync resync) {
        this.registration = registration;
        this.resync = resync;
    }

    /**
     * @return whether the message is from the current leader and for this registration.
     */
    boolean ofRegistration(final long nowNs, final DirectBuffer buffer, final int offset) {
        head.wrap(
                buffer,
                offset + MessageHeaderDecoder.ENCODED_LENGTH,
                StopSandboxDecoder.BLOCK_LENGTH,
                StopSandboxDecoder.SCHEMA_VERSION);
        if (!resync.admit(nowNs, head.term(), head.egressNumber())) {
            return false;
        }
        final boolean current =
                registration.state == RegistrationState.REGISTERED
                        && head.workerId() == registration.workerId
                        && head.registrationEpoch() == registration.registrationEpoch;
        if (!current) {
            registration.counts.ignored++;
        }
        return current;
    }

    /**
     * Enforces command order: acknowledges a duplicate again and requests missing ones (rule 19).
     *
     * @return whether the command must be applied now.
     */
    boolean isNextCommand(final long nowNs, final DirectBuffer buffer, final int offset) {
        if (!ofRegistration(nowNs, buffer, offset)) {
            return false;
        }
        final long commandNumber = head.commandNumber();
        if (commandNumber > registration.lastCommandApplied + 1) {
            resync.commandsMissing();
            return false;
        }
        registration.commandTaken(nowNs);
        if (commandNumber <= registration.lastCommandApplied) {
            return false;
        }
        registration.lastCommandApplied = commandNumber;
        return true;
    }
}
