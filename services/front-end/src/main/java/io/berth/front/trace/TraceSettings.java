package io.berth.front.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where spans go, and which calls have them.
 *
 * @param endpoint the collector's full URL for traces, or null if tracing is off.
 * @param headers are sent with each export, usually to authenticate it.
 * @param share the share of calls that is sampled, from 0 to 1.
 * @param followsCallers whether a caller's own decision to sample or not takes precedence.
 */
public record TraceSettings(
        URI endpoint, Map<String, String> headers, double share, boolean followsCallers) {
    public static final String ENDPOINT = "berth.front.trace.endpoint";
    public static final String SAMPLE = "berth.front.trace.sample";
    public static final TraceSettings OFF = new TraceSettings(null, Map.of(), 0, false);

    private static final String HEADERS = "berth.front.trace.headers";
    private static final String TRACES_PATH = "/v1/traces";
    private static final int GRPC_PORT = 4317;
    private static final Pattern SHARE = Pattern.compile("(\\d+|\\d*[.,]\\d+)\\h*(%?)");
    private static final Pattern HEADER = Pattern.compile(" *([\\w.-]+) *=([ -~]*)");

    private enum Callers {
        FOLLOW,
        IGNORE
    }

    /** Throws a {@link ConfigurationException} for an invalid value, even if tracing is off. */
    public static TraceSettings read(final ProcessProperties properties) {
        final URI endpoint = endpoint(ENDPOINT, properties.text(ENDPOINT, "off"));
        if (endpoint != null && endpoint.getPort() == GRPC_PORT) {
            properties.warn(
                    ENDPOINT
                            + " has the port of OTLP over gRPC, but Berth sends OTLP over HTTP, usually to port 4318");
        }
        return new TraceSettings(
                endpoint,
                headers(properties.text(HEADERS)),
                share(SAMPLE, properties.text(SAMPLE, "1%")),
                properties.choice("berth.front.trace.callers", Callers.class, Callers.FOLLOW)
                        == Callers.FOLLOW);
    }

    /**
     * Completes a collector's address to its URL for traces, or returns null for {@code off}.
     *
     * @param name the key or option to name in a {@link ConfigurationException}.
     */
    public static URI endpoint(final String name, final String text) {
        if (text.equalsIgnoreCase("off")) {
            return null;
        }
        if (text.contains("@")) {
            throw new ConfigurationException(
                    name + " must not hold a user or password: put them in " + HEADERS);
        }
        try {
            final URI given = new URI(text.contains("://") ? text : "http://" + text);
            final String scheme = String.valueOf(given.getScheme()).toLowerCase(Locale.ROOT);
            // A bare word, such as "on" or "true", is no address.
            if (scheme.matches("https?")
                    && text.contains(":")
                    && given.getHost() != null
                    && given.getPort() <= 0xFFFF
                    && given.getQuery() == null) {
                final String path = given.getRawPath().replaceFirst("/+$", "");
                return new URI(
                        scheme
                                + "://"
                                + given.getRawAuthority()
                                + path
                                + (path.endsWith(TRACES_PATH) ? "" : TRACES_PATH));
            }
        } catch (final URISyntaxException ignored) {
            // The exception below describes the valid form.
        }
        throw ProcessProperties.bad(
                name,
                text,
                "a collector's URL for OTLP over HTTP, such as http://127.0.0.1:4318, or off");
    }

    /**
     * Reads a percentage or a fraction.
     *
     * @param name the key or option to name in a {@link ConfigurationException}.
     */
    public static double share(final String name, final String text) {
        final Matcher form = SHARE.matcher(text);
        if (form.matches()) {
            final double share =
                    Double.parseDouble(form.group(1).replace(',', '.'))
                            / (form.group(2).isEmpty() ? 1 : 100);
            if (share <= 1) {
                return share;
            }
        }
        throw ProcessProperties.bad(name, text, "0% to 100%, or a fraction such as 0.01");
    }

    /** Reads the form of OTEL_EXPORTER_OTLP_HEADERS, in which vendors give their keys. */
    private static Map<String, String> headers(final String text) {
        final Map<String, String> headers = new LinkedHashMap<>();
        try {
            for (final String pair : text == null ? new String[0] : text.split(",")) {
                final Matcher header =
                        HEADER.matcher(URLDecoder.decode(pair.replace("+", "%2B"), UTF_8));
                if (!header.matches()) {
                    throw new IllegalArgumentException();
                }
                headers.put(header.group(1), header.group(2).strip());
            }
        } catch (final IllegalArgumentException ex) {
            // The value is left out, because it is usually a secret.
            throw new ConfigurationException(
                    HEADERS
                            + " must have the form NAME=VALUE,NAME=VALUE, with %2C for a comma and %25 for a percent sign");
        }
        return headers;
    }

    public boolean isOn() {
        return endpoint != null;
    }
}
