package io.berth.front.logs;

import io.berth.aws.Arn;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.logs.search.LogScan;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The log group of a function. An ARN's region and account are ignored, as in Lambda's API. */
record LogGroup(Caller caller, String function) {
    static final String PREFIX = "/aws/lambda/";
    static final int MAX_NAME = 512;

    private static final int MAX_IDENTIFIER = 2_048;
    private static final Pattern ARN =
            Pattern.compile("arn:[^:]*:logs:[^:]*:[^:]*:log-group:(.*?)(?::\\*)?");

    /** Returns the group that a request names. */
    static LogGroup of(final Caller caller, final Input input) {
        final String name = input.text("logGroupName", MAX_NAME);
        final String identifier = input.text("logGroupIdentifier", MAX_IDENTIFIER);
        if ((name == null) == (identifier == null)) {
            throw LambdaError.invalidParameter(
                    "Specify either logGroupName or logGroupIdentifier.");
        }
        final String group = nameIn(name == null ? identifier : name);
        if (!group.startsWith(PREFIX)) {
            throw LogsErrors.foreignGroup();
        }
        return new LogGroup(caller, group.substring(PREFIX.length()));
    }

    /** Returns the group's name in a name or an ARN. */
    static String nameIn(final String identifier) {
        final Matcher arn = ARN.matcher(identifier.strip());
        return arn.matches() ? arn.group(1) : identifier.strip();
    }

    String name() {
        return PREFIX + function;
    }

    String arn() {
        return Arn.of("logs", caller.region(), "log-group:" + name());
    }

    LogScan scan(final List<String> streams, final String streamPrefix, final LogScan.Lines lines) {
        return new LogScan(caller.tenant(), function, streams, streamPrefix, lines);
    }
}
