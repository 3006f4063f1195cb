package io.berth.image;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.SecureUrls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The registries from which a front end may pull images.
 *
 * @param origins where a registry may send the front end for tokens and layers, besides itself.
 * @param authorities the certificates that are trusted, besides those of Java.
 * @param logins a file like Docker's {@code config.json}, or null.
 */
public record RegistrySettings(
        List<Rule> rules, List<String> origins, List<X509Certificate> authorities, Path logins) {
    public static final String REGISTRIES = "berth.front.image.registries";
    public static final String ORIGINS = "berth.front.image.origins";
    public static final String CA = "berth.front.image.ca";
    public static final String LOGINS = "berth.front.image.logins";
    public static final RegistrySettings NONE =
            new RegistrySettings(List.of(), List.of(), List.of(), null);

    private static final int MAX_ENTRIES = 4_096;
    private static final String ANY_SUBDOMAIN = "https://*";

    /** The suffix has at least two labels, and is no part of an IP address. */
    private static final Pattern WILDCARD =
            Pattern.compile("(?i)(?:https://)?\\*\\.([\\w.-]+\\.[a-z][\\w-]*(?::\\d+)?)/?");

    private static final Pattern RULE =
            Pattern.compile(
                    "(?:([\\w.-]+)=)?((?i)https?://)?([^/]+)((?:/"
                            + ImageReference.REPOSITORY
                            + ")?)/?");

    /**
     * Allows the repositories under a prefix. {@link #toString} gives its form in the setting.
     *
     * @param tenant the tenant that may use them, or empty for all.
     * @param isPlain whether the registry has no TLS.
     */
    public record Rule(String tenant, boolean isPlain, String prefix) {
        @Override
        public String toString() {
            return (tenant.isEmpty() ? "" : tenant + "=") + (isPlain ? "http://" : "") + prefix;
        }
    }

    /** Throws a {@link ConfigurationException} for an invalid value. */
    public static RegistrySettings read(final ProcessProperties properties) {
        final Path logins = properties.path(LOGINS);
        if (logins != null) {
            try {
                RegistryLogin.parse(logins);
            } catch (final IOException failure) {
                throw new ConfigurationException(LOGINS + ": " + failure.getMessage());
            }
        }
        return new RegistrySettings(
                rules(REGISTRIES, properties.text(REGISTRIES, "")),
                origins(ORIGINS, properties.text(ORIGINS, "")),
                ExtraAuthorities.read(properties, CA),
                logins);
    }

    /** Reads a list, or {@code none}. A {@link ConfigurationException} names the key or option. */
    public static List<Rule> rules(final String name, final String text) {
        return entries(name, text.replaceAll("\\h*=\\h*", "="))
                .map(entry -> rule(name, entry))
                .toList();
    }

    private static Rule rule(final String name, final String entry) {
        final Matcher parts = RULE.matcher(entry);
        if (entry.length() <= ImageReference.MAX_LENGTH
                && parts.matches()
                && ImageReference.isHost(parts.group(3))) {
            final boolean isPlain = "http://".equalsIgnoreCase(parts.group(2));
            if (!isPlain || SecureUrls.parse("http://" + parts.group(3)) != null) {
                return new Rule(
                        Objects.requireNonNullElse(parts.group(1), ""),
                        isPlain,
                        ImageReference.canonical(parts.group(3)) + parts.group(4));
            }
        }
        throw ProcessProperties.bad(
                name,
                entry,
                "entries such as registry.example.com or TENANT=registry.example.com/PREFIX, separated by commas, without wildcards or tags, and with http:// only on loopback");
    }

    /** Like {@link #rules}, for URLs of which only the scheme, the host and the port count. */
    public static List<String> origins(final String name, final String text) {
        return entries(name, text).map(entry -> origin(name, entry)).toList();
    }

    private static String origin(final String name, final String entry) {
        final Matcher wildcard = WILDCARD.matcher(entry);
        final String written = wildcard.matches() ? wildcard.group(1) : entry;
        final URI url = SecureUrls.parse(written.contains("://") ? written : "https://" + written);
        if (url == null) {
            throw ProcessProperties.bad(
                    name,
                    entry,
                    "URLs such as https://layers.example.com or https://*.example.com, separated by commas, and with http only on loopback");
        }
        return SecureUrls.originOf(url).replace("://", wildcard.matches() ? "://*." : "://");
    }

    /** Returns whether a registry may send the front end to this origin. */
    boolean allows(final String origin) {
        return origins.stream()
                .anyMatch(
                        one ->
                                one.startsWith(ANY_SUBDOMAIN)
                                        ? origin.startsWith("https://")
                                                && origin.endsWith(
                                                        one.substring(ANY_SUBDOMAIN.length()))
                                        : one.equals(origin));
    }

    private static Stream<String> entries(final String name, final String text) {
        final String[] words = text.split("[,\\h\\s]+");
        if (words.length > MAX_ENTRIES) {
            throw new ConfigurationException(name + " takes at most " + MAX_ENTRIES + " entries");
        }
        return Stream.of(words).filter(word -> !word.isEmpty() && !word.equalsIgnoreCase("none"));
    }

    /**
     * Only the longest prefix counts, so a tenant's prefix is closed to the registry's other users.
     */
    Optional<Rule> ruleFor(final String tenant, final ImageReference image) {
        final List<Rule> matching =
                rules.stream().filter(rule -> image.isUnder(rule.prefix)).toList();
        final int longest =
                matching.stream().mapToInt(rule -> rule.prefix.length()).max().orElse(0);
        return matching.stream()
                .filter(rule -> rule.prefix.length() == longest)
                .filter(rule -> rule.tenant.isEmpty() || rule.tenant.equals(tenant))
                .findFirst();
    }
}
