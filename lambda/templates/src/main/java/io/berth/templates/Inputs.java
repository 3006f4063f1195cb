package io.berth.templates;

import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * What reading a template depends on, besides its files.
 *
 * @param name the application's name, or null to derive it from the template or its directory.
 * @param stage the Serverless Framework's stage, or null for the template's.
 * @param region the application's region, or null for the project's or else {@code us-east-1}.
 * @param parameters values by name, for the template's parameters and each {@link MissingValue}.
 * @param environment the variables that a Serverless file can refer to.
 * @param secrets the names of the tenant's secrets, which take precedence over a Serverless file's
 *     fallbacks.
 * @param brokerOfRegion finds the tenant's SQS broker. It is asked only if a queue is to be
 *     created.
 * @param leftOut the reasons for which functions cannot get their images, by logical ID.
 * @param rebuilds whether the sources count even if another tool has built them since.
 */
public record Inputs(
        String tenant,
        String name,
        String stage,
        String region,
        Map<String, String> parameters,
        Map<String, String> environment,
        Addresses addresses,
        Set<String> secrets,
        Function<String, QueueBroker> brokerOfRegion,
        Map<String, String> leftOut,
        boolean rebuilds) {
    /** Creates inputs that know of no secret, and assume a broker. */
    public Inputs(
            final String tenant,
            final String name,
            final String stage,
            final String region,
            final Map<String, String> parameters,
            final Map<String, String> environment,
            final Addresses addresses) {
        this(
                tenant,
                name,
                stage,
                region,
                parameters,
                environment,
                addresses,
                Set.of(),
                any -> QueueBroker.ASSUMED,
                Map.of(),
                false);
    }
}
