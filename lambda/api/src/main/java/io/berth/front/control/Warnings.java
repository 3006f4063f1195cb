package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.FunctionName;
import io.berth.front.http.Response;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The warnings about one request. Lambda's API has no field for them, and the AWS CLI prints only
 * the fields that it knows. They are therefore appended to the reason of the function's state,
 * which waiters and Terraform do not interpret. They are also sent as headers and logged.
 */
final class Warnings {
    static final String HEADER = "X-Berth-Warning";
    private static final int MAX_LENGTH = 500;

    private final Set<String> prominent = new LinkedHashSet<>();
    private final Set<String> routine = new LinkedHashSet<>();

    /** Adds a warning, given as a sentence without a capital letter or a period. */
    void add(final String warning) {
        prominent.add(printable(warning));
    }

    /** Adds a warning that is unavoidable or does not apply yet. The state's reason omits it. */
    void addRoutine(final String warning) {
        routine.add(printable(warning));
    }

    private static String printable(final String text) {
        return text.substring(0, Math.min(text.length(), MAX_LENGTH)).replaceAll("[^ -~]", "?");
    }

    /** Returns the reason for a state, followed by the warnings. */
    String after(final String reason) {
        return prominent.stream()
                .map(warning -> " Warning: " + warning + '.')
                .collect(Collectors.joining("", reason, ""));
    }

    /** Logs the warnings, and returns a response that has them as headers. */
    Response respond(
            final int status,
            final ObjectNode body,
            final FunctionName name,
            final Consumer<String> log) {
        final Response response = Response.json(status, body);
        Stream.concat(prominent.stream(), routine.stream())
                .distinct()
                .forEach(
                        warning -> {
                            response.header(HEADER, warning);
                            log.accept(
                                    "warning: function %s/%s: %s"
                                            .formatted(name.tenant(), name.inCluster(), warning));
                        });
        return response;
    }
}
