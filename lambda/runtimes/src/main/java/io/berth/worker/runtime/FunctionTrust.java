package io.berth.worker.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.isolation.GuestImage;
import io.berth.isolation.ServiceEndpoints;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import io.berth.tls.Trust;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * Makes functions trust the cluster's CA as well as the public ones, so that they can call a front
 * end. They read it only at their start, so a new CA retires their sandboxes. Thread-safe.
 */
public final class FunctionTrust {
    static final String JAVA_STORE = "bundle.jks";
    private static final long CHECK_INTERVAL_S = 2;
    private static final String BUNDLE = "bundle.crt";
    private static final List<String> SYSTEM_BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/cert.pem");

    /** Null if functions do not need the CA. */
    private final TlsSettings tls;

    /** Each retires a sandbox that trusts {@link #authority}. */
    private final Set<Runnable> watchers = new HashSet<>();

    private X509Certificate authority;
    private Path directory;
    private boolean isChecking;

    private FunctionTrust(final TlsSettings tls) {
        this.tls = tls;
    }

    static FunctionTrust read(final ProcessProperties properties) {
        final TlsSettings tls = TlsSettings.read(properties);
        return new FunctionTrust(
                tls.isOn()
                                && properties
                                        .text(ServiceEndpoints.FRONT_END, "")
                                        .matches("(?i)https:.*")
                        ? tls
                        : null);
    }

    /**
     * Sets the variables that the function does not set itself, and {@link SandboxDraft#trusted}.
     */
    void addTo(final SandboxDraft site, final Runtimes.Home home) throws IOException {
        if (tls == null) {
            return;
        }
        site.trusted = directoryIn(home);
        final Path seen =
                site.manifest.isImage() ? Path.of(GuestImage.pathOf(site.trusted)) : site.trusted;
        final String bundle = seen.resolve(BUNDLE).toString();
        site.environment.putIfAbsent("SSL_CERT_FILE", bundle);
        // boto3 reads this too. AWS_CA_BUNDLE would stop the SDK for Go from taking a custom
        // client.
        site.environment.putIfAbsent("REQUESTS_CA_BUNDLE", bundle);
        site.environment.putIfAbsent(
                "NODE_EXTRA_CA_CERTS", seen.resolve(TlsSettings.CA_FILE).toString());
    }

    /**
     * Calls {@code retire}, which must not block, once the CA has been replaced. Call this before a
     * sandbox is prepared, and run the result when it is gone.
     */
    public Runnable watch(final Runnable retire) {
        if (tls == null) {
            return () -> {};
        }
        synchronized (this) {
            check();
            watchers.add(retire);
            if (!isChecking) {
                checkLater();
            }
        }
        return () -> forget(retire);
    }

    private synchronized void forget(final Runnable retire) {
        watchers.remove(retire);
    }

    private synchronized void checkLater() {
        isChecking = !watchers.isEmpty();
        if (isChecking) {
            CompletableFuture.delayedExecutor(CHECK_INTERVAL_S, TimeUnit.SECONDS)
                    .execute(
                            () -> {
                                checkLater();
                                check();
                            });
        }
    }

    private synchronized void check() {
        final X509Certificate current;
        try {
            current = tls.readAuthority();
        } catch (final ConfigurationException unreadable) {
            return; // A rotation overwrites the file in place, and a start reports a lasting cause.
        }
        if (!current.equals(authority)) {
            authority = current;
            directory = null;
            watchers.forEach(Runnable::run);
            watchers.clear();
        }
    }

    /** Each CA has its own directory, so that no spare sandbox with an earlier one fits. */
    private synchronized Path directoryIn(final Runtimes.Home home) throws IOException {
        if (directory == null || !Files.isDirectory(directory)) {
            directory = null;
            try {
                authority = authority == null ? tls.readAuthority() : authority;
                final String name = "trusted-" + Trust.fingerprintOf(authority).substring(0, 12);
                directory = write(Files.createDirectories(home.make().resolve(name)));
            } catch (final GeneralSecurityException | ConfigurationException ex) {
                throw new IOException(
                        "the worker cannot list the CAs for functions: " + ex.getMessage(), ex);
            }
        }
        return directory;
    }

    private Path write(final Path target) throws IOException, GeneralSecurityException {
        final TrustManagerFactory defaults = TrustManagerFactory.getInstance("PKIX");
        defaults.init((KeyStore) null);
        final List<X509Certificate> ofJava =
                List.of(((X509TrustManager) defaults.getTrustManagers()[0]).getAcceptedIssuers());
        final Optional<Path> ofSystem =
                SYSTEM_BUNDLES.stream().map(Path::of).filter(Files::isReadable).findFirst();
        final String others =
                ofSystem.isPresent()
                        ? Files.readString(ofSystem.get(), ISO_8859_1)
                        : ofJava.stream().map(PemFile::format).collect(Collectors.joining());
        Files.writeString(
                target.resolve(TlsSettings.CA_FILE), PemFile.format(authority), ISO_8859_1);
        Files.writeString(target.resolve(BUNDLE), PemFile.format(authority) + others, ISO_8859_1);

        // Every Java from 8 on reads this format without a password.
        final KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("berth", authority);
        for (final X509Certificate other : ofJava) {
            store.setCertificateEntry("public-" + store.size(), other);
        }
        try (OutputStream out = Files.newOutputStream(target.resolve(JAVA_STORE))) {
            store.store(out, "changeit".toCharArray());
        }
        Bootstraps.makeReadable(target);
        return target;
    }
}
