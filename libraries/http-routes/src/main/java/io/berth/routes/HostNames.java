package io.berth.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import io.berth.wire.NameText;
import java.net.IDN;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;

/** The rules for host names. Sites and function URLs are served at {@code NAME.TENANT.DOMAIN}. */
public final class HostNames {
    /** The domain that browsers and curl resolve to the local machine. */
    public static final String LOCAL_DOMAIN = "localhost";

    public static final int MAX_HOST = 253;

    private static final int MAX_LABEL = 63;

    private static final int HASH_DIGITS = 8;
    private static final int SECRET_DIGITS = 24;

    /** A label that is cut to fit keeps at least this much of its function's name. */
    private static final int KEPT_OF_NAME = MAX_LABEL - SECRET_DIGITS - 1;

    private static final Pattern SECRET =
            Pattern.compile("^([^.]*)-\\p{XDigit}{" + SECRET_DIGITS + "}(?=\\.)");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?");

    /** Begins the label of a tenant whose name is not a label. The name follows in hexadecimal. */
    private static final String ESCAPE = "0--";

    private HostNames() {}

    /** Returns the host of a site or function URL. {@code label} must be a valid label. */
    public static String of(final String label, final String tenant, final String domain) {
        return label + '.' + labelOfTenant(tenant) + '.' + domain;
    }

    /** Returns the tenant's label. No two tenants have the same. */
    public static String labelOfTenant(final String tenant) {
        return isLabel(tenant) && !tenant.startsWith(ESCAPE)
                ? tenant
                : ESCAPE + HexFormat.of().formatHex(tenant.getBytes(UTF_8));
    }

    /** Returns the tenant that has this label, or null if none can have it. */
    public static String tenantOf(final String label) {
        try {
            final String tenant =
                    label.startsWith(ESCAPE)
                            ? new String(
                                    HexFormat.of().parseHex(label.substring(ESCAPE.length())),
                                    UTF_8)
                            : label;
            return NameText.isPossible(tenant) && labelOfTenant(tenant).equals(label)
                    ? tenant
                    : null;
        } catch (final IllegalArgumentException ex) {
            return null;
        }
    }

    /** Returns the label that is a function's name. {@code alias} is null for its own URL. */
    public static String labelOfFunction(final String function, final String alias) {
        return labelOf(alias == null ? function : function + "--" + alias);
    }

    /**
     * Returns the label of a function's URL that nobody can guess. It ends in a digest of the URL's
     * ID, because DNS queries and certificates show a host to others, who must not learn the path.
     */
    public static String labelOfUrl(final String function, final String alias, final String id) {
        final String name = labelOfFunction(function, alias);
        return name.substring(0, Math.min(name.length(), KEPT_OF_NAME))
                + '-'
                + Sha256.of(id.getBytes(UTF_8)).substring(0, SECRET_DIGITS);
    }

    /** Returns whether the label may be that of a URL of the function or of one of its aliases. */
    public static boolean mayBeOfFunction(final String label, final String function) {
        final String own = labelOf(function);
        return label.startsWith(own.substring(0, Math.min(own.length(), KEPT_OF_NAME)))
                && (own.length() >= KEPT_OF_NAME
                        || label.equals(own)
                        || label.charAt(own.length()) == '-');
    }

    /** Returns a host without the digits that keep a function URL secret. */
    public static String withoutSecret(final String host) {
        return SECRET.matcher(host).replaceFirst("$1-");
    }

    /** Returns the label that is most similar to a name. Different names may get the same. */
    public static String labelOf(final String name) {
        final String label =
                name.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]", "-")
                        .replaceAll("^-+|-+$", "");
        if (isLabel(label)) {
            return label;
        }
        final String hash = Sha256.of(name.getBytes(UTF_8)).substring(0, HASH_DIGITS);
        return label.isEmpty()
                ? hash
                : label.substring(0, MAX_LABEL - HASH_DIGITS - 1) + '-' + hash;
    }

    public static boolean isLabel(final String text) {
        return LABEL.matcher(text).matches();
    }

    static void checkLabel(final String name) {
        if (!isLabel(name)) {
            throw new IllegalArgumentException(
                    "a site's name is part of its host name, so it must have 1 to 63 lower-case letters, digits and inner hyphens, such as '"
                            + labelOf(name)
                            + "'");
        }
    }

    /** Returns a host name in lower-case ASCII, also from a pasted URL; throws if it is invalid. */
    public static String normalized(final String written) {
        String host =
                written.strip().replaceFirst("(?i)^https?://", "").replaceFirst("\\.?/?$", "");
        try {
            host = IDN.toASCII(host).toLowerCase(Locale.ROOT);
        } catch (final IllegalArgumentException ex) {
            host = "";
        }
        if (host.length() > MAX_HOST
                || host.matches("[\\d.]*")
                || !Arrays.stream(host.split("\\.", -1)).allMatch(HostNames::isLabel)) {
            throw new IllegalArgumentException(
                    "'"
                            + written
                            + "' is not a host name: give one such as shop.example.com, without a port or a path");
        }
        return host;
    }

    /** Like {@link #normalized}, for a site's custom host. */
    public static String custom(final String written) {
        final String host = normalized(written);
        if (host.equals(LOCAL_DOMAIN) || host.endsWith('.' + LOCAL_DOMAIN)) {
            throw new IllegalArgumentException(
                    "the host "
                            + host
                            + " cannot be claimed: each site has the host NAME.TENANT.localhost, and no other in that domain");
        }
        return host;
    }
}
