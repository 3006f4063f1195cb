package io.berth.isolation;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of addresses and ports in a network rule for functions.
 *
 * @param prefix the CIDR prefix length.
 */
public record Destination(InetAddress address, int prefix, int firstPort, int lastPort) {
    static final String FORM =
            "IP addresses or networks, each with or without ports, such as 127.0.0.1:5432, 10.0.1.0/24, [fd12::]/64:80-90";
    private static final int LAST_PORT = 65_535;
    private static final Pattern TEXT =
            Pattern.compile(
                    "([\\d.]+|\\[[\\p{XDigit}:]+]|[\\p{XDigit}:]+)(?:/(\\d{1,3}))?(?::(\\d{1,5})(?:-(\\d{1,5}))?)?");

    static Destination of(final InetAddress address, final int firstPort, final int lastPort) {
        return new Destination(address, bits(address), firstPort, Math.min(lastPort, LAST_PORT));
    }

    /** Parses {@code ADDRESS[/PREFIX][:PORT[-PORT]]} without DNS. Returns empty if malformed. */
    public static Optional<Destination> parse(final String text) {
        final Matcher parts = TEXT.matcher(text.replaceFirst("(?i)^localhost\\b", "127.0.0.1"));
        final InetAddress address =
                parts.matches()
                        ? NetUtil.createInetAddressFromIpAddressString(parts.group(1))
                        : null;
        if (address == null) {
            return Optional.empty();
        }
        final int prefix = number(parts.group(2), bits(address));
        final int first = number(parts.group(3), 0);
        final int last = number(parts.group(4), parts.group(3) == null ? LAST_PORT : first);
        return prefix <= bits(address) && first <= last && last <= LAST_PORT
                ? Optional.of(new Destination(address, prefix, first, last))
                : Optional.empty();
    }

    private static int number(final String digits, final int otherwise) {
        return digits == null ? otherwise : Integer.parseInt(digits);
    }

    private static int bits(final InetAddress address) {
        return address.getAddress().length * Byte.SIZE;
    }
}
