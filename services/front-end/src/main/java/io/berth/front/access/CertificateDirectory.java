package io.berth.front.access;

import io.berth.config.ConfigurationException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The certificates of the hosts in a directory, which are selected by the name that a client sends
 * (SNI). Each is a file {@code NAME.crt} or {@code NAME.pem} with its key in it or in {@code
 * NAME.key}, or a subdirectory with {@code fullchain.pem} and {@code privkey.pem}. Thread-safe.
 */
public final class CertificateDirectory {
    private final Path directory;
    private final Clock clock;
    private final Map<Path, Entry> entries = new HashMap<>();
    private volatile Map<String, ServerCertificate> byName = Map.of();
    private volatile boolean isFaulty;
    private boolean isUnreadable;

    /**
     * @param certificate null if the files have never been usable.
     */
    private record Entry(List<Long> stamp, ServerCertificate certificate, boolean isFaulty) {}

    /** Loads the certificates. One that is unusable is logged, and does not affect the others. */
    public CertificateDirectory(
            final Path directory, final Clock clock, final Consumer<String> log) {
        this.directory = directory;
        this.clock = clock;
        refresh(log);
    }

    /** Returns the certificate for a host, or null if there is none. */
    public ServerCertificate find(final String host) {
        final String name = host.toLowerCase(Locale.ROOT);
        final Map<String, ServerCertificate> all = byName;
        final int dot = name.indexOf('.');
        return all.containsKey(name) || dot < 0
                ? all.get(name)
                : all.get('*' + name.substring(dot));
    }

    /** Returns when the first of the certificates in use expires. */
    public Optional<Instant> expires() {
        return byName.values().stream()
                .map(ServerCertificate::expires)
                .min(Comparator.naturalOrder());
    }

    /** Returns whether the last {@link #refresh} found files that it could not use. */
    public boolean isFaulty() {
        return isFaulty;
    }

    /** Loads what has changed. If a certificate's new files are unusable, the old one stays. */
    public synchronized void refresh(final Consumer<String> log) {
        try (Stream<Path> listed = Files.list(directory)) {
            final Map<Path, Path> keys = new TreeMap<>();
            listed.forEach(path -> addPair(keys, path));
            entries.keySet().retainAll(keys.keySet());
            keys.forEach((file, key) -> load(file, key, log));
            isUnreadable = false;
        } catch (final IOException | UncheckedIOException ex) {
            if (!isUnreadable) {
                log.accept(
                        "the TLS directory "
                                + directory
                                + " can't be read, so its previous certificates stay in use: "
                                + ex);
            }
            isUnreadable = true;
        }
        final Map<String, ServerCertificate> all = new HashMap<>();
        // If several certificates have a name, the one that expires last is its renewal.
        entries.values().stream()
                .map(Entry::certificate)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(ServerCertificate::expires))
                .forEach(
                        certificate ->
                                certificate.names().forEach(name -> all.put(name, certificate)));
        byName = all;
        isFaulty = isUnreadable || entries.values().stream().anyMatch(Entry::isFaulty);
    }

    private static void addPair(final Map<Path, Path> keys, final Path path) {
        final String name = path.getFileName().toString();
        if (name.startsWith(".")) {
            return;
        }
        if (Files.isDirectory(path)) {
            keys.put(path.resolve("fullchain.pem"), path.resolve("privkey.pem"));
        } else if (name.endsWith(".crt") || name.endsWith(".pem")) {
            final Path key = path.resolveSibling(name.substring(0, name.lastIndexOf('.')) + ".key");
            keys.put(path, Files.exists(key) ? key : path);
        }
    }

    private void load(final Path file, final Path key, final Consumer<String> log) {
        final List<Long> stamp =
                Stream.of(file.toFile(), key.toFile())
                        .flatMap(
                                one ->
                                        Stream.of(
                                                one.lastModified(),
                                                one.length(),
                                                one.canRead() ? 1L : 0L))
                        .toList();
        final Entry before = entries.get(file);
        if (before != null && before.stamp.equals(stamp)) {
            return;
        }
        ServerCertificate certificate = before == null ? null : before.certificate;
        try {
            final ServerCertificate loaded = new ServerCertificate(file, key, clock);
            if (certificate != null && loaded.expires().isBefore(clock.instant())) {
                throw new ConfigurationException(loaded + ": renew it");
            }
            certificate = loaded;
            log.accept(
                    loaded
                            + ", for "
                            + (loaded.names().isEmpty()
                                    ? "no host, because it has no DNS names"
                                    : String.join(", ", loaded.names())));
            entries.put(file, new Entry(stamp, certificate, false));
        } catch (final ConfigurationException ex) {
            log.accept(
                    ex.getMessage()
                            + (certificate == null
                                    ? ""
                                    : "; the previous certificate stays in use"));
            entries.put(file, new Entry(stamp, certificate, true));
        }
    }
}
