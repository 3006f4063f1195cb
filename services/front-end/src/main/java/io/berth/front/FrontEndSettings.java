package io.berth.front;

import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.warmup.WarmUpSettings;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.LocalUsers;
import io.berth.config.ProcessProperties;
import io.berth.config.RelaySetting;
import io.berth.config.ResponsePorts;
import io.berth.control.SelfRestart;
import io.berth.front.access.AccessKeys;
import io.berth.front.access.RevokedKeys;
import io.berth.front.host.HostAssignments;
import io.berth.front.host.Hosts;
import io.berth.front.http.HttpLimits;
import io.berth.front.http.TrustedProxies;
import io.berth.front.jwt.JwtSettings;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.front.tls.PublicPorts;
import io.berth.front.trace.TraceSettings;
import io.berth.metrics.HttpAddress;
import io.berth.metrics.MetricsSettings;
import io.berth.routes.HostNames;
import io.berth.wire.Identity;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The settings of a front end; docs/operate/front-end.md lists their keys.
 *
 * @param keyFile the key for the cluster, or null to search the clients' default locations.
 * @param accessKeys the file of the callers' access keys, or null for none.
 * @param revokedKeys the keys that are denied here, or null unless the cluster's keys and hosts are
 *     used.
 * @param users those who are served on loopback.
 * @param calls the options, such as timeouts, that apply to every call.
 * @param drainNs how long open requests may take to finish after SIGTERM.
 * @param drainNoticeNs how long a proxy gets before that to notice that {@code /ready} fails.
 * @param tlsCertificate the certificate file, or null if it has none of its own.
 * @param tlsKey the private key file; defaults to the certificate file.
 * @param accessLog the access log file, or null for none.
 * @param tracing which calls are traced, and where their spans go.
 * @param hosts the domains and custom hosts of sites and function URLs.
 * @param tlsDirectory the directory of those hosts' certificates, or null for none.
 * @param metrics the port of the metrics that name tenants.
 * @param jwt the OpenID providers whose keys may be fetched.
 * @param extension the Lambda platform with its settings, or its stand-in.
 */
public record FrontEndSettings(
        InetSocketAddress address,
        String ingress,
        Path keyFile,
        AccessKeys accessKeys,
        RevokedKeys revokedKeys,
        LocalUsers users,
        HttpLimits limits,
        InvokeOptions calls,
        long drainNs,
        long drainNoticeNs,
        Path tlsCertificate,
        Path tlsKey,
        Path accessLog,
        long accessLogBytes,
        TraceSettings tracing,
        Hosts hosts,
        Path tlsDirectory,
        FrontTlsSettings tls,
        WarmUpSettings warmUp,
        boolean pipelining,
        TrustedProxies proxies,
        ResponsePorts responsePorts,
        MetricsSettings metrics,
        JwtSettings jwt,
        FrontExtension extension) {
    public static final String INGRESS = "berth.cluster.ingress";
    public static final String KEY = "berth.front.key";
    public static final String ACCESS = "berth.front.access";
    public static final String ACCESS_KEYS = "berth.front.access.keys";
    public static final String ALLOWED_USERS = "berth.front.allowed.users";
    public static final String DRAIN = "berth.front.drain";
    public static final String DRAIN_NOTICE = "berth.front.drain.notice";
    public static final String TLS_CERTIFICATE = "berth.front.tls.certificate";
    public static final String TLS_KEY = "berth.front.tls.key";
    public static final String TLS_DIRECTORY = "berth.front.tls.directory";
    public static final String DOMAIN = "berth.front.domain";
    public static final String API_HOSTS = "berth.front.api.hosts";
    public static final String HOSTS = "berth.front.hosts";
    public static final String DEFAULT_SITE = "berth.front.default.site";
    public static final String TRUSTED_PROXIES = "berth.front.trusted.proxies";
    public static final String ACCESS_LOG = "berth.front.access.log";
    public static final String METRICS_ADDRESS = "berth.front.metrics.address";
    public static final int DEFAULT_PORT = 9_000;

    private static final String BODY_MEMORY = "berth.front.body.memory";
    private static final long RELAY_BODY_BYTES = 256L << 20;
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DAY = TimeUnit.DAYS.toNanos(1);

    /** By default, HAProxy needs three failed checks, two seconds apart. */
    private static final long NOTICE_NS = 10 * SECOND;

    private enum Switch {
        OFF,
        ON
    }

    private enum AccessSource {
        FILES,
        CLUSTER
    }

    private enum AtLimit {
        REFUSE,
        WAIT
    }

    /**
     * @throws ConfigurationException with a one-line message about the first invalid value.
     */
    public static FrontEndSettings load(final Path file, final Consumer<String> warnings) {
        return read(ProcessProperties.load(file), warnings);
    }

    /** A worker's heap may be far larger than a front end's, so it must not decide the limits. */
    static FrontEndSettings loadForRelay(final Path file, final Consumer<String> warnings) {
        final long bodyBytes = Math.min(RELAY_BODY_BYTES, Runtime.getRuntime().maxMemory() / 3);
        return read(
                ProcessProperties.load(file).withDefault(BODY_MEMORY, Long.toString(bodyBytes)),
                warnings);
    }

    private static FrontEndSettings read(
            final ProcessProperties properties, final Consumer<String> warnings) {
        final Path accessKeys = properties.path(ACCESS_KEYS);
        final Path tlsKey = properties.path(TLS_KEY);
        final Path tlsDirectory = tlsDirectory(properties);
        final FrontTlsSettings tls =
                FrontTlsSettings.read(properties, properties.pathOrSibling(KEY, "key"));
        final Path certificate =
                tlsKey == null && (tlsDirectory == null || tls.issued() != null)
                        ? properties.path(TLS_CERTIFICATE)
                        : properties.requiredPath(
                                TLS_CERTIFICATE,
                                "the PEM file of the certificate for "
                                        + (tlsKey == null ? "the API's host" : TLS_KEY));
        final long drainNs = properties.durationNs(DRAIN, 60 * SECOND, 0, DAY);
        final FrontEndSettings settings =
                new FrontEndSettings(
                        address(properties),
                        ingress(properties),
                        keyFile(properties),
                        accessKeys == null ? null : new AccessKeys(accessKeys),
                        revokedKeys(properties),
                        users(properties, accessKeys != null || usesClusterAccess(properties)),
                        new HttpLimits(
                                properties.number(
                                        "berth.front.max.connections",
                                        ClientSettings.MAX_SLOTS,
                                        1,
                                        1_000_000),
                                properties.size(
                                        BODY_MEMORY,
                                        Runtime.getRuntime().maxMemory() / 3,
                                        1 << 20,
                                        1L << 40),
                                properties.durationNs(
                                        "berth.front.idle.timeout", 120 * SECOND, SECOND, DAY)),
                        calls(properties),
                        drainNs,
                        properties.durationNs(
                                DRAIN_NOTICE, drainNs < NOTICE_NS ? 0 : NOTICE_NS, 0, DAY),
                        certificate,
                        tlsKey == null ? certificate : tlsKey,
                        properties.path(ACCESS_LOG),
                        properties.size(
                                "berth.front.access.log.size", 256 << 20, 1 << 20, 1L << 40),
                        TraceSettings.read(properties),
                        hosts(properties),
                        tlsDirectory,
                        tls,
                        WarmUpSettings.read(properties, Duration.ofSeconds(15)),
                        properties.choice(InvokeClientContext.PIPELINING, Switch.class, Switch.ON)
                                == Switch.ON,
                        proxies(properties),
                        ResponsePorts.read(properties),
                        MetricsSettings.read(properties, METRICS_ADDRESS),
                        JwtSettings.read(properties),
                        FrontExtension.installed().configured(properties));
        // Others use these keys, and reading them makes them known.
        SelfRestart.isSupervised(properties);
        RelaySetting.read(properties);
        properties.refuseUnknown("berth.");
        properties.warnings().forEach(warnings);
        settings.checkExposure(properties);
        return settings;
    }

    private void checkExposure(final ProcessProperties properties) {
        if (!requiresAccessKeys() && !address.getAddress().isLoopbackAddress()) {
            throw ProcessProperties.bad(
                    HttpAddress.KEY,
                    properties.text(HttpAddress.KEY),
                    "a loopback address, because " + ACCESS_KEYS + " is not set");
        }
        if (tls.open().isOn() && !(usesClusterAccess() && tls.issued() != null)) {
            throw new ConfigurationException(
                    PublicPorts.HTTPS
                            + " needs the cluster's access keys and certificates: set "
                            + ACCESS
                            + "=cluster and "
                            + FrontTlsSettings.KEY
                            + "=cluster");
        }
    }

    private static Path tlsDirectory(final ProcessProperties properties) {
        final Path directory = properties.path(TLS_DIRECTORY);
        if (directory != null && !Files.isDirectory(directory)) {
            throw ProcessProperties.bad(
                    TLS_DIRECTORY, directory.toString(), "a directory of certificates");
        }
        return directory;
    }

    /** Returns whether these settings select the cluster's access keys and custom hosts. */
    public static boolean usesClusterAccess(final ProcessProperties properties) {
        return properties.choice(ACCESS, AccessSource.class, AccessSource.FILES)
                == AccessSource.CLUSTER;
    }

    public boolean usesClusterAccess() {
        return revokedKeys != null;
    }

    public boolean requiresAccessKeys() {
        return accessKeys != null || usesClusterAccess();
    }

    private static RevokedKeys revokedKeys(final ProcessProperties properties) {
        return usesClusterAccess(properties)
                ? new RevokedKeys(
                        properties.pathOrSibling("berth.front.revoked.keys", RevokedKeys.FILE_NAME))
                : null;
    }

    private static LocalUsers users(final ProcessProperties properties, final boolean hasKeys) {
        final String given = properties.text(ALLOWED_USERS, "");
        if (given.isEmpty() && (hasKeys || System.getProperty(LocalUsers.PROPERTY) != null)) {
            return LocalUsers.OF_PROCESS;
        }
        final String users = given.replaceAll("\\s*,\\s*", ",");
        if (!LocalUsers.isValid(users)) {
            throw ProcessProperties.bad(
                    ALLOWED_USERS,
                    given,
                    "all, or the IDs that 'id -u NAME' prints, separated by commas");
        }
        if (!users.equals(LocalUsers.ALL) && !LocalUsers.canBeChecked()) {
            throw new ConfigurationException(
                    "only Linux lets a front end keep out the host's other users: set %s, or %s=all"
                            .formatted(ACCESS_KEYS, ALLOWED_USERS));
        }
        return LocalUsers.parse(users);
    }

    private static TrustedProxies proxies(final ProcessProperties properties) {
        final String text = properties.text(TRUSTED_PROXIES, "");
        try {
            return TrustedProxies.parse(text);
        } catch (final IllegalArgumentException ex) {
            throw ProcessProperties.bad(
                    TRUSTED_PROXIES,
                    text,
                    "IP addresses or ranges such as 10.0.0.0/24, separated by commas");
        }
    }

    private static Hosts hosts(final ProcessProperties properties) {
        final Path file = properties.path(HOSTS);
        return new Hosts(
                names(properties, DOMAIN),
                names(properties, API_HOSTS),
                file == null && !usesClusterAccess(properties) ? null : new HostAssignments(file),
                defaultSite(properties));
    }

    private static Hosts.DefaultSite defaultSite(final ProcessProperties properties) {
        final String text = properties.text(DEFAULT_SITE, "");
        if (text.isEmpty()) {
            return null;
        }
        final int slash = text.lastIndexOf('/');
        if (slash < 1 || !HostNames.isLabel(text.substring(slash + 1))) {
            throw ProcessProperties.bad(DEFAULT_SITE, text, "TENANT/SITE, such as default/llm");
        }
        return new Hosts.DefaultSite(
                text.substring(0, slash),
                text.substring(slash + 1),
                !address(properties).getAddress().isLoopbackAddress());
    }

    private static List<String> names(final ProcessProperties properties, final String key) {
        final String text = properties.text(key, "");
        try {
            return Stream.of(text.split("[,\\s]+"))
                    .filter(one -> !one.isEmpty())
                    .map(
                            one ->
                                    HostNames.normalized(
                                            key.equals(DOMAIN)
                                                    ? one.replaceFirst("^(\\*?\\.)+", "")
                                                    : one))
                    .toList();
        } catch (final IllegalArgumentException ex) {
            throw ProcessProperties.bad(
                    key, text, "DNS names such as berth.example.com, without a port");
        }
    }

    private static InetSocketAddress address(final ProcessProperties properties) {
        final InetSocketAddress named = HttpAddress.read(properties);
        final InetSocketAddress address =
                named == null
                        ? new InetSocketAddress("127.0.0.1", DEFAULT_PORT)
                        : new InetSocketAddress(named.getHostString(), named.getPort());
        if (address.isUnresolved()) {
            throw ProcessProperties.bad(
                    HttpAddress.KEY, properties.text(HttpAddress.KEY), "an address of this host");
        }
        return address;
    }

    private static String ingress(final ProcessProperties properties) {
        final String text =
                properties.requiredText(INGRESS, "the nodes, as 0=host:port,1=host:port,…");
        try {
            return IngressEndpoints.parse(text);
        } catch (final IllegalArgumentException ex) {
            throw new ConfigurationException(INGRESS + ": " + ex.getMessage());
        }
    }

    private static Path keyFile(final ProcessProperties properties) {
        final Path file = properties.path(KEY);
        try {
            if (file != null) {
                Identity.load(file);
            }
            return file;
        } catch (final IllegalArgumentException ex) {
            throw new ConfigurationException(KEY + ": " + ex.getMessage());
        }
    }

    private static InvokeOptions calls(final ProcessProperties properties) {
        // The function's own timeout ends a run, and a shorter default would cut off a long one.
        final long callNs = properties.durationNs("berth.front.call.timeout", DAY, SECOND, DAY);
        // The default rejects a waiting call before the Java SDK's 30 s read timeout expires.
        final long beginNs =
                properties.durationNs("berth.front.begin.timeout", 25 * SECOND, SECOND / 10, DAY);
        return InvokeOptions.defaults()
                .withDeadline(Duration.ofNanos(callNs))
                .withBeginWithin(Duration.ofNanos(Math.min(beginNs, callNs)))
                .withMayWait(
                        properties.choice("berth.front.at.limit", AtLimit.class, AtLimit.REFUSE)
                                == AtLimit.WAIT);
    }

    /** Returns the front end's URL, such as {@code http://127.0.0.1:9000}. */
    public String url() {
        return (isHttps() ? "https://" : "http://")
                + NetUtil.toSocketAddressString(address.getHostString(), address.getPort());
    }

    /** Like {@link #url}, for the API and the console. */
    public String apiUrl() {
        return hosts.apiInsteadOfAddress()
                .map(name -> (isHttps() ? "https://" : "http://") + name + ':' + address.getPort())
                .orElseGet(this::url);
    }

    public boolean isHttps() {
        return tlsCertificate != null || tls.issued() != null;
    }
}
