package io.berth.isolation;

import io.berth.aws.AwsServices;
import io.berth.config.ProcessProperties;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The endpoints that a worker gives to the AWS SDKs in its functions: the front end and other
 * services. The firewall lets functions reach them all.
 *
 * @param byVariable the URLs as they work on the worker's host, by environment variable.
 */
public record ServiceEndpoints(Map<String, URI> byVariable) {
    public static final String FRONT_END = "berth.worker.endpoint.url";
    private static final String SCOPE = "berth.worker.endpoint.scope";
    private static final String SERVICES = "berth.worker.service.endpoints";

    /** A queue's URL, of which the first group is the server's. */
    private static final Pattern QUEUE_URL =
            Pattern.compile("(https?://[\\w.\\[\\]:-]{1,255})(?=/\\d{12}/[\\w-])");

    /** The services whose requests go to the front end unless they have their own endpoint. */
    private enum Scope {
        ALL,
        LAMBDA
    }

    public ServiceEndpoints {
        byVariable = Map.copyOf(byVariable);
    }

    /**
     * Reads the settings, without accessing the network.
     *
     * @throws io.berth.config.ConfigurationException with a one-line message.
     */
    static ServiceEndpoints of(final ProcessProperties properties) {
        final Map<String, URI> urls = new TreeMap<>();
        final String list = properties.text(SERVICES, "").replaceAll("\\s*=\\s*", "=");
        for (final String item : list.split("[,;\\s]+")) {
            if (!item.isEmpty()) {
                addService(properties, item, urls);
            }
        }
        final String frontEnd = properties.text(FRONT_END);
        final boolean isForAll = properties.choice(SCOPE, Scope.class, Scope.ALL) == Scope.ALL;
        if (frontEnd != null) {
            final URI url = parse(frontEnd);
            if (url == null) {
                throw ProcessProperties.bad(
                        FRONT_END, frontEnd, "a URL such as http://10.0.0.1:9000");
            }
            urls.putIfAbsent(
                    isForAll ? AwsServices.ENDPOINT : AwsServices.variableOf("LAMBDA"), url);
        } else if (!isForAll) {
            properties.warn(SCOPE + " has no effect without " + FRONT_END);
        }
        return new ServiceEndpoints(urls);
    }

    private static void addService(
            final ProcessProperties properties, final String item, final Map<String, URI> urls) {
        final String[] parts = item.split("=", 2);
        final URI url = parts.length == 2 && parts[0].matches("[\\w-]+") ? parse(parts[1]) : null;
        if (url == null) {
            throw ProcessProperties.bad(
                    SERVICES, item, "services with URLs, such as s3=http://10.0.0.5:9000, sqs=…");
        }
        final String id = idOf(parts[0]);
        final String variable = AwsServices.variableOf(id);
        if (urls.put(variable, url) != null) {
            throw ProcessProperties.bad(SERVICES, item, "only one URL for each service");
        }
        if (!AwsServices.isId(id)) {
            properties.warn(
                    "%s: '%s' is not a known service ID, so SDKs may ignore %s"
                            .formatted(SERVICES, parts[0], variable));
        }
        if (url.getHost().toLowerCase(Locale.ROOT).matches(".+\\.localhost|localhost\\..+")) {
            properties.warn(
                    "%s: in a sandbox, %s is the sandbox itself; write 127.0.0.1 for the worker's host"
                            .formatted(SERVICES, url.getHost()));
        }
    }

    /** Accepts a service ID, its variable, or a signing name such as {@code logs}. */
    private static String idOf(final String name) {
        final String id =
                name.toUpperCase(Locale.ROOT)
                        .replace('-', '_')
                        .replaceFirst('^' + AwsServices.variableOf(""), "");
        final List<String> signed = AwsServices.idsOf(name.toLowerCase(Locale.ROOT));
        return AwsServices.isId(id) || signed.size() != 1 ? id : signed.get(0);
    }

    /** Returns null unless the text is an HTTP or HTTPS URL with a host. */
    private static URI parse(final String text) {
        try {
            final URI url = new URI(text);
            return text.matches("(?i)https?://.*")
                            && url.getHost() != null
                            && url.getPort() <= 0xFFFF
                    ? url
                    : null;
        } catch (final URISyntaxException invalid) {
            return null;
        }
    }

    Collection<URI> urls() {
        return byVariable.values();
    }

    /**
     * Returns the variables to add to a function's environment. A function with its own {@code
     * AWS_ENDPOINT_URL} gets none, because SDKs would prefer the variable of a single service.
     *
     * @param translate returns the URL by which a sandbox reaches the same server.
     */
    Map<String, String> variablesFor(
            final Map<String, String> own, final Function<URI, String> translate) {
        final Map<String, String> variables = new TreeMap<>();
        if (!own.containsKey(AwsServices.ENDPOINT)) {
            byVariable.forEach((variable, url) -> variables.put(variable, translate.apply(url)));
            variables.keySet().removeAll(own.keySet());
        }
        return variables;
    }

    /**
     * Returns a function's own variables, with the URLs of queues on the worker's SQS endpoint as a
     * sandbox reaches them. The SDK for JavaScript connects to the host in a queue's URL.
     */
    Map<String, String> withQueueUrls(
            final Map<String, String> own, final Function<URI, String> translate) {
        final URI endpoint = byVariable.get(AwsServices.variableOf("SQS"));
        if (endpoint == null) {
            return own;
        }
        final String server = translate.apply(endpoint).replaceFirst("/$", "");
        final Map<String, String> variables = new TreeMap<>(own);
        variables.replaceAll(
                (name, value) ->
                        QUEUE_URL
                                .matcher(value)
                                .replaceAll(
                                        found -> {
                                            final URI url = parse(found.group(1));
                                            final boolean isSame =
                                                    url != null
                                                            && translate.apply(url).equals(server);
                                            return Matcher.quoteReplacement(
                                                    isSame ? server : found.group());
                                        }));
        return variables;
    }
}
