package io.berth.events;

import java.util.List;
import java.util.Objects;

/**
 * Lambda's event invoke configuration of a function, version or alias.
 *
 * @param onSuccess the tenant's function that gets a record of each success, as {@code
 *     NAME[:QUALIFIER]}; or a queue's ARN; or empty.
 * @param onFailure the same for events that have failed for good.
 */
public record InvokeConfig(
        Target target, RetryPolicy retries, String onSuccess, String onFailure, long modifiedAtMs) {
    public InvokeConfig {
        Objects.requireNonNull(retries, "retries");
        for (final String destination : List.of(onSuccess, onFailure)) {
            if (!destination.isEmpty()
                    && Target.of(target.tenant(), destination)
                            .qualifiedName()
                            .equals(target.qualifiedName())) {
                throw new IllegalArgumentException(
                        "You can't specify the function as a destination for itself.");
            }
        }
    }
}
