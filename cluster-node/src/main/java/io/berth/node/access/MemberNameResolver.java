package io.berth.node.access;

import io.aeron.driver.DefaultNameResolver;
import io.aeron.driver.NameResolverAgent;
import io.berth.node.member.MemberEndpoints;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Resolves only IP literals, the members' hosts and {@code localhost}. Peers choose their response
 * address (rule 31), so an arbitrary host name could otherwise block the consensus thread on DNS.
 * Thread-safe.
 */
public final class MemberNameResolver implements NameResolverAgent {
    private static final int IPV4_LENGTH = 4;
    private static final int MAX_DIGITS = 3;
    private static final int MAX_BYTE = 255;

    private final Set<String> names = new HashSet<>();

    public MemberNameResolver(final List<MemberEndpoints> members) {
        names.add("localhost");
        for (final MemberEndpoints member : members) {
            for (final String[] endpoint : member.endpoints()) {
                names.add(MemberEndpoints.host(endpoint[1]));
            }
        }
    }

    /** Returns the address, or null if the name is not allowed or does not resolve. */
    @Override
    public InetAddress resolve(
            final String name, final String uriParamName, final boolean isReResolution) {
        if (names.contains(name)) {
            return DefaultNameResolver.INSTANCE.resolve(name, uriParamName, isReResolution);
        }
        final byte[] ipv4 = ipv4(name);
        try {
            if (ipv4 != null) {
                return InetAddress.getByAddress(ipv4);
            }
            // A name with a colon is parsed as IPv6 and never causes a DNS lookup.
            return name.indexOf(':') >= 0 ? InetAddress.getByName(name) : null;
        } catch (final UnknownHostException ignored) {
            return null;
        }
    }

    /** Parses a dotted IPv4 address into four bytes, or returns null if the text is not one. */
    private static byte[] ipv4(final String text) {
        final String[] parts = text.split("\\.", -1);
        if (parts.length != IPV4_LENGTH) {
            return null;
        }
        final byte[] address = new byte[IPV4_LENGTH];
        for (int i = 0; i < IPV4_LENGTH; i++) {
            final String part = parts[i];
            if (part.isEmpty() || part.length() > MAX_DIGITS) {
                return null;
            }
            int value = 0;
            for (int at = 0; at < part.length(); at++) {
                final int digit = part.charAt(at) - '0';
                if (digit < 0 || digit > 9) {
                    return null;
                }
                value = value * 10 + digit;
            }
            if (value > MAX_BYTE) {
                return null;
            }
            address[i] = (byte) value;
        }
        return address;
    }
}
