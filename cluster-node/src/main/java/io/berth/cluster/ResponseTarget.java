package io.berth.cluster;

import io.berth.config.AddressList;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a session receives its responses. The address is null if its channel names no plain one.
 */
public record ResponseTarget(InetSocketAddress address, int streamId) {
    private static final String PREFIX = "aeron:udp?";
    private static final Pattern ENDPOINT = Pattern.compile("endpoint=(.+):(\\d{1,5})");

    /** With these parameters, Aeron would send somewhere else than to the endpoint. */
    private static final Pattern DIVERTING =
            Pattern.compile("(endpoint|control|tags|session-id|response-).*");

    private static final int MAX_PORT = 65_535;

    public static ResponseTarget of(final String channel, final int streamId) {
        return new ResponseTarget(
                channel.startsWith(PREFIX) ? addressIn(channel.substring(PREFIX.length())) : null,
                streamId);
    }

    private static InetSocketAddress addressIn(final String parameters) {
        InetSocketAddress address = null;
        for (final String parameter : parameters.split("\\|")) {
            final Matcher endpoint = ENDPOINT.matcher(parameter);
            final InetAddress host =
                    address == null && endpoint.matches()
                            ? AddressList.literal(endpoint.group(1))
                            : null;
            if (host != null && Integer.parseInt(endpoint.group(2)) <= MAX_PORT) {
                address = new InetSocketAddress(host, Integer.parseInt(endpoint.group(2)));
            } else if (DIVERTING.matcher(parameter).lookingAt() || !parameter.contains("=")) {
                return null;
            }
        }
        return address;
    }
}
