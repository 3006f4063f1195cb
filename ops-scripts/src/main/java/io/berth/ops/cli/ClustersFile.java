package io.berth.ops.cli;

import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import io.berth.config.SettingsFile;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.ops.local.PropertiesFile;
import io.berth.storage.PrivateFiles;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The named clusters in {@code ~/.config/berth/cells}, as lines of {@code name = host:port,…}. */
public final class ClustersFile {
    /** Begins the names that {@code berth join} gives, which end in a part of the fingerprint. */
    private static final String JOINED = "cluster-";

    private static final String DEFAULT = "default";
    private static final String DOMAINS = "domains";
    private static final String FORM =
            "each line must be NAME = HOST:PORT,HOST:PORT or default = NAME";

    private final Path file;

    public ClustersFile(final Map<String, String> environment) {
        final String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        final String home = environment.getOrDefault("HOME", "");
        final Path base =
                config.isBlank()
                        ? Path.of(
                                home.isBlank() ? System.getProperty("user.home") : home, ".config")
                        : Path.of(config);
        file = base.resolve("berth").resolve("cells");
    }

    /** Returns the only cluster or the one named {@code default}; empty if none is listed. */
    Optional<ClusterAddress> usual() {
        final Map<String, String> cells = read();
        if (cells.size() > 1 && !cells.containsKey(DEFAULT)) {
            cells.forEach(this::address);
            throw new UserError(
                    "%s lists %s: choose one with --cell NAME, or add a line 'default = NAME'"
                            .formatted(file, String.join(", ", cells.keySet())));
        }
        return cells.keySet().stream()
                .findFirst()
                .map(first -> named(cells.size() == 1 ? first : DEFAULT));
    }

    /** Returns the cluster with this name, which may be an alias for another name. */
    ClusterAddress named(final String name) {
        final Map<String, String> cells = read();
        final String value = cells.get(name);
        if (value == null) {
            throw new UserError(
                    "no cluster '%s' in %s: %s"
                            .formatted(
                                    name,
                                    file,
                                    cells.isEmpty()
                                            ? FORM
                                            : "the file lists "
                                                    + String.join(", ", cells.keySet())));
        }
        final String own = cells.containsKey(value) ? value : name;
        final ClusterAddress address = address(own, cells.get(own));
        if (isJoined(own)) {
            final KnownNodes nodes = KnownNodes.of(address.ingress());
            nodes.onChange(() -> follow(own, nodes));
        }
        return address;
    }

    /**
     * Stores a joined cluster's new addresses, so that commands still find it when all its first
     * hosts are replaced.
     */
    private void follow(final String name, final KnownNodes nodes) {
        try {
            final Optional<Path> authority =
                    ClusterTls.of(IngressEndpoints.addresses(nodes.configured())).authorityFile();
            if (authority.isPresent()) {
                ClusterTls.saveForUser(
                        file.getParent(),
                        nodes.current(),
                        new TlsSettings(TlsSettings.Mode.REQUIRED, authority.get()).readAuthority(),
                        LinkSettings.ofAuthority(authority.get()).isRequired());
                PropertiesFile.update(
                        file,
                        Map.of(
                                name,
                                String.join(",", IngressEndpoints.addresses(nodes.current()))));
            }
        } catch (final IOException | ConfigurationException readOnly) {
            // The next command learns the addresses again.
        }
    }

    /**
     * Adds or updates a cluster, and returns whether commands choose it by default. A cluster that
     * they chose before stays their choice.
     *
     * @param domain its domain as {@code --domain} takes it, or an empty string.
     */
    public boolean put(final String name, final String ingress, final String domain)
            throws IOException {
        final Map<String, String> cells = read();
        final Map<String, String> added = new TreeMap<>(Map.of(name, ingress));
        if (cells.size() == 1 && !cells.containsKey(name) && !cells.containsKey(DEFAULT)) {
            added.put(DEFAULT, cells.keySet().iterator().next());
        }
        PrivateFiles.createDirectory(file.getParent());
        PropertiesFile.update(PrivateFiles.createFile(file, "rw-------"), added);
        PropertiesFile.update(
                PrivateFiles.createFile(file.resolveSibling(DOMAINS), "rw-------"),
                Map.of(name, domain));
        return read().size() == 1 || name.equals(cells.get(DEFAULT));
    }

    /**
     * Returns the domain that {@link #put} has stored for the cluster at these addresses, or an
     * empty string.
     */
    String domainOf(final String ingress) {
        final Path domains = file.resolveSibling(DOMAINS);
        try {
            return PropertiesFile.read(domains).entrySet().stream()
                    .filter(
                            one ->
                                    read().containsKey(one.getKey())
                                            && List.of(ingress, KnownNodes.of(ingress).current())
                                                    .contains(named(one.getKey()).ingress()))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse("");
        } catch (final IOException ex) {
            throw new UserError("cannot read " + domains + ": " + Errors.reason(ex), ex);
        }
    }

    /**
     * Returns a joined cluster's name, which stays when its CA is replaced, because all its CAs
     * have one subject.
     */
    public String nameOf(final X509Certificate authority) {
        return read().entrySet().stream()
                .filter(cell -> isJoined(cell.getKey()) && hasSubjectOf(cell.getValue(), authority))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(
                        JOINED
                                + HexFormat.of()
                                        .formatHex(
                                                ClusterTls.fingerprint(authority),
                                                0,
                                                Integer.BYTES));
    }

    private static boolean isJoined(final String name) {
        return name.matches(JOINED + "\\p{XDigit}{8}");
    }

    private static boolean hasSubjectOf(final String ingress, final X509Certificate authority) {
        try {
            return ClusterTls.of(IngressEndpoints.addresses(ingress))
                    .authorityFile()
                    .map(saved -> new TlsSettings(TlsSettings.Mode.REQUIRED, saved).readAuthority())
                    .filter(
                            saved ->
                                    saved.getSubjectX500Principal()
                                            .equals(authority.getSubjectX500Principal()))
                    .isPresent();
        } catch (final ConfigurationException | IllegalArgumentException unreadable) {
            return false;
        }
    }

    private ClusterAddress address(final String name, final String value) {
        try {
            return ClusterAddress.of(value, "'" + name + "' in " + file);
        } catch (final UserError ex) {
            throw new UserError(ex.getMessage() + "; " + FORM, ex);
        }
    }

    private Map<String, String> read() {
        if (!Files.exists(file)) {
            return Map.of();
        }
        try {
            // Reject duplicate names, which could send a change to the wrong cluster.
            return SettingsFile.read(
                    file,
                    twice -> {
                        throw new UserError(file + ", " + twice + ": delete one of them");
                    });
        } catch (final CharacterCodingException ex) {
            throw new UserError("cannot read " + file + ": save it as text in UTF-8", ex);
        } catch (final IOException ex) {
            throw new UserError("cannot read " + file + ": " + Errors.reason(ex), ex);
        }
    }
}
