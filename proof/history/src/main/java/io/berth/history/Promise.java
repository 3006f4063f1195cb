package io.berth.history;

/** The invariants that the history checker verifies. */
public enum Promise {
    CALL_ENDS("every submitted call has an outcome"),
    CALL_ENDS_ONCE("a call has only one outcome"),
    ENDS_IN_TIME("a call ends by its deadline"),
    NOT_RUN_NEVER_BEGINS("a call that ended NOT_RUN never begins"),
    RAN_HAS_A_RUN("a call that ended RAN has a run that began and ended"),
    RAN_AS_TOLD("a call that ended RAN receives the result of its run"),
    AT_MOST_ONCE("an invocation runs at most once, and so does a call that is not safe to retry"),
    TOKEN_BEGINS_ONCE("at most one run starts under a token"),
    GRANTED_ONCE("a token is placed for one call, in one slot"),
    NOTHING_AFTER_END("no payload is sent after its call's outcome was reported"),
    TOKENS_GROW("the tokens of a slot only increase"),
    ONE_RUN_A_SLOT("a slot has at most one run at a time"),
    RUN_ENDS_ONCE("a run that began ends once"),
    PLACED_BEFORE_BEGUN("a run starts only in the slot where its invocation was placed"),
    LIVE_SANDBOX("a run starts only in a live sandbox of its function"),
    LIVE_WORKER("a stopped process records nothing more, and a restarted worker starts empty"),
    FUNCTION_LIMIT(
            "a function's concurrent runs are within the limit in force at the newest grant"),
    TENANT_LIMIT("a tenant's concurrent runs are within the limit in force at the newest grant"),
    UNRESERVED_LIMIT(
            "concurrent runs without a reservation fit the tenant's unreserved concurrency"),
    UNKNOWN_WITH_CAUSE(
            "a call ends UNKNOWN only if its payload was sent and a fault or deadline explains it"),
    QUIET("no call or run is open when the cluster must be idle"),
    WARM("warm sandboxes are kept"),
    SOUND_RECORDS("the history's records are well-formed and consistent");

    private final String text;

    Promise(final String text) {
        this.text = text;
    }

    /** Returns a readable statement of the invariant. */
    public String text() {
        return text;
    }
}
