package io.berth.front.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The proxies that may state a caller's address and scheme. Immutable. */
public final class TrustedProxies {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    static final String FOR = "X-Forwarded-For";
    static final String PROTO = "X-Forwarded-Proto";

    private static final Pattern RANGE = Pattern.compile("([^/]+)(?:/(\\d{1,3}))?");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.+]|[\\d.]+):\\d+");

    /** Many servers read an underscore in a name as a hyphen. */
    private static final Pattern CLAIM =
            Pattern.compile(
                    "(?i)forwarded|x[-_]forwarded[-_].*|x[-_](?:real[-_]ip|(?:original|rewrite)[-_]url)");

    private final List<Range> ranges;

    /** The caller behind a trusted proxy. */
    record Forwarded(InetAddress address, boolean hasTls) {}

    private record Range(int bytes, BigInteger network, int hostBits) {
        boolean contains(final byte[] address) {
            return address.length == bytes
                    && new BigInteger(1, address).xor(network).bitLength() <= hostBits;
        }
    }

    private TrustedProxies(final List<Range> ranges) {
        this.ranges = ranges;
    }

    /** Parses a list of addresses and CIDR ranges, or throws {@link IllegalArgumentException}. */
    public static TrustedProxies parse(final String text) {
        return new TrustedProxies(
                Stream.of(text.split("[,\\s]+"))
                        .filter(one -> !one.isEmpty())
                        .map(TrustedProxies::rangeOf)
                        .toList());
    }

    private static Range rangeOf(final String text) {
        final Matcher form = RANGE.matcher(text);
        final InetAddress address =
                form.matches() ? NetUtil.createInetAddressFromIpAddressString(form.group(1)) : null;
        if (address != null) {
            final byte[] bytes = address.getAddress();
            final int hostBits =
                    form.group(2) == null
                            ? 0
                            : Byte.SIZE * bytes.length - Integer.parseInt(form.group(2));
            if (hostBits >= 0) {
                return new Range(bytes.length, new BigInteger(1, bytes), hostBits);
            }
        }
        throw new IllegalArgumentException("'" + text + "' is not an address or a range");
    }

    /** Removes the headers that frameworks believe because they expect a proxy to set them. */
    static void removeClaims(final HttpHeaders headers) {
        final List<CharSequence> claims = new ArrayList<>();
        headers.iteratorCharSequence()
                .forEachRemaining(
                        header -> {
                            if (isClaim(header.getKey())) {
                                claims.add(header.getKey());
                            }
                        });
        claims.forEach(headers::remove);
    }

    /** The first letter spares most headers the pattern. */
    private static boolean isClaim(final CharSequence name) {
        return "xXfF".indexOf(name.charAt(0)) >= 0 && CLAIM.matcher(name).matches();
    }

    private boolean trusts(final InetAddress address) {
        return !ranges.isEmpty()
                && ranges.stream().anyMatch(range -> range.contains(address.getAddress()));
    }

    /** Returns the caller, or null if the peer is not a trusted proxy. */
    Forwarded callerBehind(
            final InetAddress peer, final boolean hasTls, final HttpHeaders headers) {
        if (!trusts(peer)) {
            return null;
        }
        // Each proxy appends its own peer, so only the entries at the end can be believed.
        final String entries = String.join(",", headers.getAll(FOR));
        InetAddress caller = peer;
        int end = entries.length();
        while (end > 0 && trusts(caller)) {
            final int comma = entries.lastIndexOf(',', end - 1);
            final InetAddress previous = addressOf(entries.substring(comma + 1, end).strip());
            if (previous == null) {
                break;
            }
            caller = previous;
            end = Math.max(comma, 0);
        }
        final String schemes = String.join(",", headers.getAll(PROTO));
        final String scheme = schemes.substring(schemes.lastIndexOf(',') + 1).strip();
        return new Forwarded(caller, scheme.isEmpty() ? hasTls : scheme.equalsIgnoreCase("https"));
    }

    /** Returns null for anything but an address. It never looks up a name. */
    private static InetAddress addressOf(final String entry) {
        final Matcher withPort = WITH_PORT.matcher(entry);
        final String address = withPort.matches() ? withPort.group(1) : entry;
        // A zone has a meaning only on the host that wrote it.
        return address.contains("%") ? null : NetUtil.createInetAddressFromIpAddressString(address);
    }
}
