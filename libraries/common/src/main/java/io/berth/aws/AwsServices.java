package io.berth.aws;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The names of AWS's services. A request is signed with one name, such as {@code logs}, but SDKs
 * find its endpoint by a service ID, as in {@code AWS_ENDPOINT_URL_CLOUDWATCH_LOGS}. Thread-safe.
 */
public final class AwsServices {
    /** The environment variable with the endpoint of all services that have none of their own. */
    public static final String ENDPOINT = "AWS_ENDPOINT_URL";

    private AwsServices() {}

    /** Loads the table on first use. */
    private static final class Table {
        static final Map<String, List<String>> IDS = read();

        private static Map<String, List<String>> read() {
            final Map<String, List<String>> ids = new HashMap<>();
            try (InputStream table = AwsServices.class.getResourceAsStream("aws-services.txt")) {
                new String(table.readAllBytes(), UTF_8)
                        .lines()
                        .filter(line -> !line.startsWith("#"))
                        .map(line -> List.of(line.split(" ")))
                        .forEach(words -> ids.put(words.get(0), words.subList(1, words.size())));
            } catch (final IOException ex) {
                throw new UncheckedIOException(ex);
            }
            return ids;
        }
    }

    /** Returns the IDs of the services that sign with this name; none if the name is unknown. */
    public static List<String> idsOf(final String signingName) {
        return Table.IDS.getOrDefault(signingName, List.of());
    }

    /** Returns whether this is a service ID as spelled in a variable, such as {@code S3}. */
    public static boolean isId(final String id) {
        return Table.IDS.values().stream().anyMatch(ids -> ids.contains(id));
    }

    /** Returns the environment variable that holds the endpoint of the service with this ID. */
    public static String variableOf(final String id) {
        return ENDPOINT + '_' + id;
    }
}
