package io.berth.events;

/** The event store's response to a change. */
public enum Outcome {
    /** The change is on the disks of a majority. */
    OK,
    /** The same event was accepted earlier, so nothing has changed. */
    DUPLICATE,
    /** The ID or name is in use for something else, or the event's state forbids the change. */
    CONFLICT,
    /** The function, event, configuration or schedule does not exist. */
    NOT_FOUND,
    /** The key may not call the tenant's functions. */
    NOT_ALLOWED,
    /** The tenant has used up its quota. */
    TENANT_FULL,
    /** The store has reached its size limit. */
    STORE_FULL,
    /** The limit on the number of brokers or mappings is reached. */
    TOO_MANY,
    /** The leader's disk is nearly full. */
    DISK_FULL,
    /** The cluster has no event store. */
    NO_STORE,
    /** The store has no leader or is overloaded. The event was certainly not accepted. */
    UNAVAILABLE,
    /** The event may have been accepted. It is safe to submit it again with the same ID. */
    UNKNOWN,
    /** The function is in tenant isolation mode and the event has no tenant ID, or the reverse. */
    TENANT_ID,
    /** The event has a tenant ID, which the store's release or feature level cannot keep. */
    LEVEL_TOO_LOW;

    /** Returns whether the store now has the submitted event. */
    public boolean isAccepted() {
        return this == OK || this == DUPLICATE;
    }
}
