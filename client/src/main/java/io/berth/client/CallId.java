package io.berth.client;

import io.berth.client.protocol.CallOutcome;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names a call: by its invocation or, where it was refused before it had one, by its request. */
public record CallId(long invocationId, long clientId, int requestSlot, long sequence) {
    /** Ids begin with the cell epoch, so none has fewer digits. */
    private static final Pattern FORM =
            Pattern.compile("(\\d{17,19})(?:\\.(\\d{1,5})\\.(\\d{1,18}))?");

    /** Of {@link InvocationResult#invocationId}. */
    public static CallId of(final long invocationId) {
        return new CallId(invocationId, 0, 0, 0);
    }

    /**
     * @return null: no request of the call was sent.
     */
    public static CallId of(final CallOutcome outcome) {
        return outcome.clientId() == 0
                ? null
                : new CallId(
                        outcome.invocationId(),
                        outcome.clientId(),
                        outcome.requestSlot(),
                        outcome.sequence());
    }

    /**
     * @return null: the text is none that {@link #toString} makes.
     */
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
