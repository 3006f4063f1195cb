package io.berth.client;

import io.berth.schemas.protocol.RejectReason;

/**
 * The cluster's response to an admin command.
 *
 * @param id the id of the object that was created or changed, or 0.
 * @param version that object's version.
 * @param reason why the command was rejected, or NONE if it succeeded.
 */
public record AdminReply(long id, int version, RejectReason reason) {
    /** Whether the command succeeded. */
    public boolean isDone() {
        return reason == RejectReason.NONE;
    }
}
