package io.berth.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** IP addresses and networks, such as {@code 10.0.0.7, 10.0.5.0/24}. Immutable. */
public final class AddressList {
    public static final AddressList EMPTY = new AddressList(List.of());

    private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    private final List<Network> networks;

    private record Network(InetAddress address, int bits) {
        boolean contains(final InetAddress other) {
            final byte[] own = address.getAddress();
            final byte[] theirs = other.getAddress();
            for (int bit = 0; bit < bits && own.length == theirs.length; bit++) {
                if (((own[bit / 8] ^ theirs[bit / 8]) & 0x80 >> bit % 8) != 0) {
                    return false;
                }
            }
            return own.length == theirs.length;
        }
    }

    private AddressList(final List<Network> networks) {
        this.networks = networks;
    }

    /** Never asks DNS. The message of an {@link IllegalArgumentException} is the invalid entry. */
    public static AddressList parse(final String text) {
        final List<Network> networks = new ArrayList<>();
        for (final String entry : text.split("[,;\\s]+")) {
            if (!entry.isEmpty()) {
                networks.add(network(entry));
            }
        }
        return new AddressList(networks);
    }

    private static Network network(final String entry) {
        final String[] parts = entry.split("/", 2);
        final InetAddress address = literal(parts[0]);
        if (address == null || parts.length > 1 && !parts[1].matches("\\d{1,3}")) {
            throw new IllegalArgumentException(entry);
        }
        final int mostBits = address.getAddress().length * Byte.SIZE;
        final int bits = parts.length > 1 ? Integer.parseInt(parts[1]) : mostBits;
        if (bits > mostBits) {
            throw new IllegalArgumentException(entry);
        }
        return new Network(address, bits);
    }

    /** Returns the address that an IP literal or {@code localhost} stands for, or else null. */
    public static InetAddress literal(final String host) {
        try {
            if (host.equals("localhost")) {
                return InetAddress.getLoopbackAddress();
            }
            if (IPV4.matcher(host).matches()) {
                return InetAddress.getByName(host);
            }
            // The brackets keep the JDK from taking a malformed address for a name.
            return host.contains(":")
                    ? InetAddress.getByName(host.startsWith("[") ? host : '[' + host + ']')
                    : null;
        } catch (final UnknownHostException malformed) {
            return null;
        }
    }

    public boolean contains(final InetAddress address) {
        for (int i = 0; i < networks.size(); i++) {
            if (networks.get(i).contains(address)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof AddressList list && networks.equals(list.networks);
    }

    @Override
    public int hashCode() {
        return networks.hashCode();
    }

    /** Returns the text that {@link #parse} reads. */
    @Override
    public String toString() {
        return networks.stream()
                .map(network -> network.address.getHostAddress() + '/' + network.bits)
                .collect(Collectors.joining(","));
    }
}
