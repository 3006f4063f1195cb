package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Identifies a call by its invocation id or, if it was rejected on arrival, by its request. */
public record CallId(long invocationId, long clientId, int requestSlot, long sequence) {
    /** Ids start with the cluster epoch, so they have at least 17 digits. */
    private static final Pattern FORM =
            Pattern.compile("(\\d{17,19})(?:\\.(\\d{1,5})\\.(\\d{1,18}))?");

    /** Returns the id for an {@link InvocationResult#invocationId}. */
    public static CallId of(final long invocationId) {
        return new CallId(invocationId, 0, 0, 0);
    }

    /** Returns the call's id, or null if no request was sent for it. */
    public static CallId of(final CallOutcome outcome) {
        return outcome.clientId() == 0
                ? null
                : new CallId(
                        outcome.invocationId(),
                        outcome.clientId(),
                        outcome.requestSlot(),
                        outcome.sequence());
    }

    /** Parses the output of {@link #toString}. Returns null for any other text. */
    public static CallId parse(final String text) {
        final Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return null;
        }
        final long id = Long.parseUnsignedLong(form.group(1));
        return form.group(2) == null
                ? of(id)
                : new CallId(0, id, Integer.parseInt(form.group(2)), Long.parseLong(form.group(3)));
    }

    @Override
    public String toString() {
        return invocationId != 0
                ? Long.toUnsignedString(invocationId)
                : Long.toUnsignedString(clientId) + "." + requestSlot + "." + sequence;
    }
}
