package io.berth.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.UserFiles;
import io.berth.storage.DurableFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * How this process reaches the control ports of one cluster. A service uses its own settings for
 * every address. Any other program may talk to several clusters, so it finds the CA by address.
 * Thread-safe.
 */
public final class ClusterTls {
    private static final String VARIABLE = "BERTH_CA";
    private static final ClusterTls PLAIN = new ClusterTls(TlsSettings.OFF, null);
    private static final Pattern LOOPBACK =
            Pattern.compile("(localhost|127(\\.\\d{1,3}){3}|\\[[0:]+:1]):\\d+");
    private static final Map<String, ClusterTls> GIVEN = new ConcurrentHashMap<>();

    /** The addresses that clusters have named. They never override what the user has chosen. */
    private static final Map<String, ClusterTls> LEARNED = new ConcurrentHashMap<>();

    private static volatile ClusterTls ofProcess;

    private final TlsSettings settings;

    /** The variable names no cluster, and must not lock the user out of a plain local one. */
    private final boolean isOfVariable;

    /** Null until the CA's file has been read. */
    private volatile Trust trust;

    private ClusterTls(final TlsSettings settings, final Trust trust) {
        this(settings, trust, false);
    }

    private ClusterTls(final TlsSettings settings, final Trust trust, final boolean isOfVariable) {
        this.isOfVariable = isOfVariable;
        this.settings = settings;
        this.trust = trust;
    }

    /** Returns the SHA-256 of a certificate, which has 32 bytes. */
    public static byte[] fingerprint(final X509Certificate certificate) {
        try {
            return Sha256.bytesOf(certificate.getEncoded());
        } catch (final GeneralSecurityException ex) {
            throw new IllegalArgumentException(ex);
        }
    }

    /** Requires TLS under the CA with this {@link #fingerprint}. */
    public static ClusterTls pinned(final byte[] fingerprint) {
        return new ClusterTls(
                new TlsSettings(TlsSettings.Mode.REQUIRED, null), Trust.pinned(fingerprint));
    }

    /** Applies a service's settings to all channels that its process creates from now on. */
    public static void useInProcess(final TlsSettings settings) {
        ofProcess = new ClusterTls(settings, null);
    }

    /** Applies a service's settings to the channels that a command creates for that cluster. */
    public static void use(final String ingress, final TlsSettings settings) {
        final ClusterTls tls = settings.isOn() ? new ClusterTls(settings, null) : null;
        for (final String address : IngressEndpoints.addresses(ingress)) {
            final ClusterTls previous =
                    tls == null ? GIVEN.remove(address) : GIVEN.put(address, tls);
            LEARNED.values().removeIf(learned -> learned == previous);
        }
    }

    /**
     * Makes this and later commands of the user require TLS for a cluster.
     *
     * @param configDirectory the user's {@code ~/.config/berth}, which need not exist.
     * @param requiresLinks whether they must also refuse UDP.
     */
    public static void saveForUser(
            final Path configDirectory,
            final String ingress,
            final X509Certificate ca,
            final boolean requiresLinks)
            throws IOException {
        for (final String address : IngressEndpoints.addresses(ingress)) {
            final Path file = fileOf(configDirectory, address);
            DurableFiles.createDirectories(file.getParent());
            DurableFiles.write(file, textOf(ca, requiresLinks).getBytes(UTF_8));
            GIVEN.put(
                    address,
                    new ClusterTls(
                            new TlsSettings(TlsSettings.Mode.REQUIRED, file),
                            Trust.ofFile(ca, file)));
        }
    }

    /** Returns the content of a CA's file. */
    public static String textOf(final X509Certificate ca, final boolean requiresLinks) {
        return PemFile.format(ca) + (requiresLinks ? LinkSettings.REQUIRED_LINE + '\n' : "");
    }

    /**
     * Finds the CA of the cluster that has these {@code host:port}. One known address is enough.
     */
    public static ClusterTls of(final List<String> addresses) {
        return ofProcess != null
                ? ofProcess
                : find(
                        addresses,
                        UserFiles.configDirectory(),
                        UserFiles.path(System.getProperty("berth.ca", System.getenv(VARIABLE))));
    }

    static ClusterTls find(
            final List<String> addresses, final Path configDirectory, final Path ofVariable) {
        final List<Function<String, ClusterTls>> sources =
                List.of(
                        GIVEN::get,
                        address -> saved(fileOf(configDirectory, address)),
                        LEARNED::get);
        for (final Function<String, ClusterTls> source : sources) {
            for (final String address : addresses) {
                final ClusterTls found = source.apply(address);
                if (found != null) {
                    return found;
                }
            }
        }
        if (ofVariable == null) {
            return PLAIN;
        }
        return new ClusterTls(new TlsSettings(TlsSettings.Mode.REQUIRED, ofVariable), null, true);
    }

    private static ClusterTls saved(final Path file) {
        return Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                ? new ClusterTls(new TlsSettings(TlsSettings.Mode.REQUIRED, file), null)
                : null;
    }

    private static Path fileOf(final Path configDirectory, final String address) {
        return configDirectory
                .resolve("ca")
                .resolve(address.replaceAll("[\\[\\]]", "").replaceAll("[^\\w.]", "-") + ".crt");
    }

    /** Returns what to do if the server at this address has refused clear text. */
    public static String adviceFor(final String address) {
        return ofProcess != null
                ? "it requires TLS: set berth.tls=required for this process too"
                : "it requires TLS: copy ca.crt from a node's host to %s, or name it in %s"
                        .formatted(fileOf(UserFiles.configDirectory(), address), VARIABLE);
    }

    /**
     * Returns advice to append if these nodes are silent, which they are to a peer without links.
     */
    public static String adviceOnSilence(final List<String> addresses) {
        if (of(addresses).isOn() || addresses.stream().allMatch(ClusterTls::isLoopback)) {
            return "";
        }
        return ofProcess != null
                ? "; if the cluster requires links, set berth.tls and berth.links for this process too"
                : "; if the cluster requires links, run 'berth join' here, or name its ca.crt in "
                        + VARIABLE;
    }

    /** Returns whether this {@code host:port} is on loopback, without resolving a name. */
    public static boolean isLoopback(final String address) {
        return LOOPBACK.matcher(address).matches();
    }

    /**
     * Notes that these addresses belong to the same cluster, so that {@link #of} finds it by them.
     */
    public void extendTo(final Collection<String> addresses) {
        if (isOn() && this != ofProcess && !isOfVariable) {
            addresses.forEach(address -> LEARNED.put(address, this));
        }
    }

    /** Returns the file of the CA's certificate, if it is known. */
    public Optional<Path> authorityFile() {
        return Optional.ofNullable(settings.authority());
    }

    public boolean isOn() {
        return settings.isOn();
    }

    /**
     * Returns whether this process uses links with the cluster at these addresses.
     *
     * @throws ConfigurationException if the environment asks for links, but names no CA.
     */
    public LinkSettings links(final List<String> addresses) {
        if (settings.links() != null) {
            return settings.links();
        }
        final LinkSettings asked = LinkSettings.ofEnvironment();
        if (!isOn()) {
            if (asked != null && asked.isRequired()) {
                throw new ConfigurationException(
                        "links are required, but the cluster's CA is not known: name its ca.crt in "
                                + VARIABLE);
            }
            return LinkSettings.OFF;
        }
        if (asked != null) {
            return asked;
        }
        return isOfVariable && addresses.stream().allMatch(ClusterTls::isLoopback)
                ? LinkSettings.OPTIONAL
                : LinkSettings.ofAuthority(settings.authority());
    }

    /** Whether no request to this address can cross a network in clear text. */
    public boolean isPrivate(final String address) {
        return settings.isRequired() || isLoopback(address);
    }

    /** Whether to repeat a request in clear text after this result of {@link TlsClient#explain}. */
    public boolean fallsBackAfter(final Throwable failure, final String address) {
        return (!settings.isRequired() || isOfVariable && isLoopback(address))
                && failure instanceof TlsMismatch mismatch
                && mismatch.isServerPlain();
    }

    /** Returns whether a {@link Nonces nonce} from this cluster is not known to be another's. */
    public boolean maySign(final byte[] nonce) {
        try {
            return !Nonces.namesAuthority(nonce) || isOn() && trust().isNamedBy(nonce);
        } catch (final IOException withoutAuthority) {
            return false;
        }
    }

    /** Returns the client for servers of this role. Call it only if TLS is on. */
    public TlsClient client(final ServerRole role) throws IOException {
        return trust().client(role);
    }

    /** Returns what this process knows of the cluster's CA. Call it only if TLS is on. */
    public Trust trust() throws IOException {
        if (trust == null) {
            try {
                trust = Trust.ofFile(settings.readAuthority(), settings.authority());
            } catch (final ConfigurationException ex) {
                throw TlsMismatch.of(ex.getMessage());
            }
        }
        return trust;
    }
}
