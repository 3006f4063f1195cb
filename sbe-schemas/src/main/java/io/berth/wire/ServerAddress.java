package io.berth.wire;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where and how an attached server is reached (rule 72). Two spellings of one URL give equal
 * values, so that a server cannot get its slots twice.
 *
 * @param url {@code http://HOST:PORT} or {@code https://HOST:PORT}, with an optional path.
 * @param check the path of the health check, or empty if the check only connects.
 */
public record ServerAddress(String url, String check, ServerOptions options) {
    /** Includes the no-break spaces and byte order marks that come with copied text. */
    private static final Pattern SEPARATORS =
            Pattern.compile("[,\\s\\p{Z}\\p{Cf}]+|;(?=https?:|\\s|$)");

    /**
     * Throws {@link IllegalArgumentException} with a message for the user if a value is invalid.
     */
    public ServerAddress {
        url = normalized(url.strip());
        check = check.strip();
        check = check.isEmpty() || check.startsWith("/") ? check : '/' + check;
        if (check.length() > ServerLimits.CHECK_BYTES || !check.matches("[!-~]*")) {
            throw new IllegalArgumentException(
                    "a health check must be a path such as /health, of at most "
                            + ServerLimits.CHECK_BYTES
                            + " ASCII characters without spaces");
        }
        if (check.contains("://")) {
            throw new IllegalArgumentException(
                    "a health check is a path such as /health, not a URL");
        }
    }

    /** Creates the address of a server with the default options. */
    public ServerAddress(final String url, final String check) {
        this(url, check, ServerOptions.DEFAULTS);
    }

    /** Reads the code of a seat or a loan: the URL, the check and the options, between spaces. */
    public static ServerAddress ofCode(final String code) {
        final String[] words = code.split(" ", 3);
        return new ServerAddress(
                words[0], words[1], ServerOptions.parse(words.length > 2 ? words[2] : ""));
    }

    /**
     * Returns the normalized URLs in a text as a user types it: one, or several with commas or
     * white space between them. Throws {@link IllegalArgumentException} with a message for the
     * user.
     */
    public static List<String> urlsIn(final String text) {
        final List<String> urls =
                SEPARATORS
                        .splitAsStream(text)
                        .filter(one -> !one.isEmpty())
                        .map(ServerAddress::typed)
                        .toList();
        return urls.isEmpty() ? List.of(normalized("")) : urls;
    }

    private static String typed(final String written) {
        if (written.matches(":?\\d+(/.*)?")) {
            throw new IllegalArgumentException(
                    "'%s' has a port but no host: write it like 127.0.0.1:%s"
                            .formatted(written, written.replaceFirst("^:", "")));
        }
        return normalized(written);
    }

    private static String normalized(final String written) {
        final String whole = written.contains("://") ? written : "http://" + written;
        // Containers have names with underscores, in which a URI finds no host.
        final URI uri = parse(whole.replace('_', 'a'));
        final String scheme =
                uri == null || uri.getScheme() == null
                        ? ""
                        : uri.getScheme().toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?")
                || uri.getHost() == null
                || uri.getPort() == 0
                || uri.getPort() > 0xFFFF) {
            throw new IllegalArgumentException(
                    "a server's URL must look like http://10.0.0.5:8000, not '" + written + "'");
        }
        if (uri.getRawUserInfo() != null
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw new IllegalArgumentException(
                    "a server's URL takes no user, password, query or fragment");
        }
        final URI exact = URI.create(URI.create(whole).toASCIIString());
        if (scheme.equals("https") && exact.getRawAuthority().contains("_")) {
            throw new IllegalArgumentException(
                    "a certificate cannot be checked for a name with an underscore: give '"
                            + written
                            + "' another name");
        }
        final int usualPort = scheme.equals("https") ? 443 : 80;
        final String url =
                scheme
                        + "://"
                        + exact.getRawAuthority()
                                .substring(0, uri.getHost().length())
                                .toLowerCase(Locale.ROOT)
                        + ':'
                        + (uri.getPort() < 0 ? usualPort : uri.getPort())
                        + exact.getRawPath().replaceFirst("/+$", "");
        if (url.length() > ServerLimits.ADDRESS_BYTES) {
            throw new IllegalArgumentException(
                    "a server's URL has at most " + ServerLimits.ADDRESS_BYTES + " characters");
        }
        return url;
    }

    private static URI parse(final String text) {
        try {
            return new URI(text);
        } catch (final URISyntaxException malformed) {
            return null;
        }
    }

    /** Returns the server under the name that its certificate and the header Host have. */
    public ServerAddress named() {
        return options.name().isEmpty() ? this : new ServerAddress(options.name(), check);
    }

    /** Returns the URL with this address in place of its host. */
    public String urlAt(final InetAddress address) {
        final String text = address.getHostAddress();
        return uri().getScheme()
                + "://"
                + (address instanceof Inet6Address ? '[' + text + ']' : text)
                + ':'
                + port()
                + uri().getRawPath();
    }

    /**
     * Returns the host's addresses of one family, because a machine often has one of each. It may
     * block.
     */
    public List<InetAddress> resolve() throws UnknownHostException {
        final List<InetAddress> all =
                Stream.of(InetAddress.getAllByName(host())).distinct().toList();
        final List<InetAddress> ofVersion4 =
                all.stream().filter(Inet4Address.class::isInstance).toList();
        return ofVersion4.isEmpty() ? all : ofVersion4;
    }

    /** Returns whether the host is a name, and not an address. */
    public boolean hasName() {
        return !host().matches("[\\d.]+|.*:.*");
    }

    public URI uri() {
        return URI.create(url);
    }

    /** Returns the host, without the brackets of an IPv6 address. */
    public String host() {
        return uri().getRawAuthority().replaceAll("[\\[\\]]|:\\d+$", "");
    }

    public int port() {
        final String authority = uri().getRawAuthority();
        return Integer.parseInt(authority.substring(authority.lastIndexOf(':') + 1));
    }
}
