package io.berth.config;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Parses the addresses at which the nodes accept clients. Users write {@code host:port,…}, while
 * Aeron Cluster's client needs each node's id: {@code 0=host:port,…}.
 */
public final class IngressEndpoints {
    private IngressEndpoints() {}

    /**
     * Returns the list with a node id before each address. A missing id is guessed from the
     * position in the list, and {@link #identified} corrects a wrong guess later.
     *
     * @throws IllegalArgumentException if the list is malformed.
     */
    public static String parse(final String endpoints) {
        if (endpoints == null || endpoints.isBlank()) {
            throw new IllegalArgumentException(
                    "ingress endpoints must be set, as host:port,host:port,…");
        }
        final StringJoiner parsed = new StringJoiner(",");
        int place = 0;
        for (final String endpoint : endpoints.strip().split("[,;\\s]+")) {
            final int equals = endpoint.indexOf('=');
            final int colon = endpoint.lastIndexOf(':');
            if (equals == 0
                    || colon <= equals + 1
                    || equals > 0 && !isNumber(endpoint.substring(0, equals), 1_000)
                    || !isNumber(endpoint.substring(colon + 1), 65_535)) {
                throw new IllegalArgumentException(
                        "ingress endpoint must be <host>:<port>, not '" + endpoint + "'");
            }
            final String host = endpoint.substring(equals + 1, colon);
            final boolean isBareIpv6 = host.indexOf(':') >= 0 && host.charAt(0) != '[';
            parsed.add(
                    (equals > 0 ? endpoint.substring(0, equals) : Integer.toString(place))
                            + '='
                            + (isBareIpv6 ? '[' + host + ']' : host)
                            + endpoint.substring(colon));
            place++;
        }
        return parsed.toString();
    }

    /** Returns the {@code host:port} of each endpoint. */
    public static List<String> addresses(final String endpoints) {
        return Arrays.stream(parse(endpoints).split(","))
                .map(endpoint -> endpoint.substring(endpoint.indexOf('=') + 1))
                .toList();
    }

    /** Whether all hosts are IP literals, so that no DNS lookup is needed. */
    public static boolean areLiterals(final String endpoints) {
        for (final String endpoint : parse(endpoints).split(",")) {
            if (!AddressText.isLiteral(host(endpoint))) {
                return false;
            }
        }
        return true;
    }

    /** Corrects the list once a node has reported its id, by swapping the two guessed ids. */
    public static String identified(final String endpoints, final String address, final int id) {
        final String[] all = endpoints.split(",");
        String former = null;
        for (final String endpoint : all) {
            if (endpoint.endsWith('=' + address)) {
                former = endpoint.substring(0, endpoint.indexOf('='));
            }
        }
        if (former == null) {
            return endpoints;
        }
        final StringJoiner identified = new StringJoiner(",");
        for (final String endpoint : all) {
            final String host = endpoint.substring(endpoint.indexOf('=') + 1);
            if (host.equals(address)) {
                identified.add(id + "=" + host);
            } else {
                identified.add(endpoint.startsWith(id + "=") ? former + '=' + host : endpoint);
            }
        }
        return identified.toString();
    }

    /**
     * Returns the nodes to try in attempt {@code turn}, counted from 0: first all, then all but
     * one, then only one, with a different node each time, and then all again.
     */
    public static String ofTurn(final String endpoints, final int turn) {
        final String[] all = endpoints.split(",", -1);
        final int place = turn % (2 * all.length + 1) - 1;
        if (place < 0 || all.length == 1) {
            return endpoints;
        }
        // Start with the last node, because Aeron picks the last reachable one.
        final int chosen = all.length - 1 - place % all.length;
        if (place >= all.length) {
            return all[chosen];
        }
        final StringJoiner others = new StringJoiner(",");
        for (int i = 0; i < all.length; i++) {
            if (i != chosen) {
                others.add(all[i]);
            }
        }
        return others.toString();
    }

    /** Returns the local IP literal of the route to the first routable endpoint. Sends nothing. */
    public static String localAddressTowards(final String endpoints) {
        final Set<String> failures = new LinkedHashSet<>();
        for (final String endpoint : endpoints.split(",")) {
            final int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
            try (DatagramSocket socket = new DatagramSocket()) {
                socket.connect(new InetSocketAddress(InetAddress.getByName(host(endpoint)), port));
                final String address = socket.getLocalAddress().getHostAddress();
                final int scope = address.indexOf('%');
                final String literal = scope < 0 ? address : address.substring(0, scope);
                return literal.indexOf(':') < 0 ? literal : '[' + literal + ']';
            } catch (final UnknownHostException ex) {
                failures.add(
                        endpoint.contains("://")
                                ? "give a node's address as HOST:PORT, and not a URL"
                                : "no address is known for " + host(endpoint));
            } catch (final IOException | RuntimeException ex) {
                failures.add(host(endpoint) + ": " + ex.getMessage());
            }
        }
        throw new IllegalArgumentException(
                "no node can be reached: " + String.join("; ", failures));
    }

    /** Returns an endpoint's host, without the brackets of an IPv6 literal. */
    private static String host(final String endpoint) {
        return endpoint.substring(endpoint.indexOf('=') + 1, endpoint.lastIndexOf(':'))
                .replace("[", "")
                .replace("]", "");
    }

    private static boolean isNumber(final String text, final int most) {
        try {
            final int number = Integer.parseInt(text);
            return number >= 0 && number <= most;
        } catch (final NumberFormatException ignored) {
            return false;
        }
    }
}
