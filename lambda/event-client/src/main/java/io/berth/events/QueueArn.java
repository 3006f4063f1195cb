package io.berth.events;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The ARN of a queue on an SQS-compatible broker. */
public record QueueArn(String region, String account, String name) {
    /** Begins the name under which the store lists the messages that it has to send to a queue. */
    static final String MARK = "@";

    private static final Pattern FORM =
            Pattern.compile(
                    "arn:aws[a-z-]{0,20}:sqs:([\\w-]{1,64}):(\\d{12}):([\\w-]{1,80}(?:\\.fifo)?)");

    /** Returns the queue, or nothing if the text is not the ARN of one. */
    public static Optional<QueueArn> parse(final String text) {
        final Matcher arn = FORM.matcher(text);
        return arn.matches()
                ? Optional.of(new QueueArn(arn.group(1), arn.group(2), arn.group(3)))
                : Optional.empty();
    }

    /** Returns the queue that a target stands for, if {@link Target#isQueue} says so. */
    public static QueueArn of(final Target target) {
        return new QueueArn(
                target.region(), target.qualifier(), target.function().substring(MARK.length()));
    }

    /** Returns the target of the events that send a message to this queue. */
    public Target target(final String tenant) {
        return new Target(tenant, MARK + name, account, region);
    }

    public boolean isFifo() {
        return name.endsWith(".fifo");
    }
}
