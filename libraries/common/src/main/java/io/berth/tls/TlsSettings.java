package io.berth.tls;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.config.TextFile;
import io.berth.errors.Errors;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Whether a process encrypts its control requests.
 *
 * @param authority the file of the CA's certificate, which is read only if TLS is on.
 * @param links null for a program without a settings file; see {@link ClusterTls#links}.
 */
public record TlsSettings(Mode mode, Path authority, LinkSettings links) {
    public static final String KEY = "berth.tls";
    public static final String CA = "berth.tls.ca";

    /** The default name of the CA's certificate, next to the settings. */
    public static final String CA_FILE = "ca.crt";

    public static final TlsSettings OFF = new TlsSettings(Mode.OFF, null);

    /** Processes in the same or in neighbouring modes can reach each other. */
    public enum Mode {
        OFF,
        /** Serves both TLS and clear text, and uses TLS with each server that offers it. */
        OPTIONAL,
        REQUIRED
    }

    public TlsSettings(final Mode mode, final Path authority) {
        this(mode, authority, null);
    }

    public static TlsSettings read(final ProcessProperties properties) {
        final Mode mode = properties.choice(KEY, Mode.class, Mode.OFF);
        return new TlsSettings(
                mode, properties.pathOrSibling(CA, CA_FILE), LinkSettings.read(properties, mode));
    }

    public boolean isOn() {
        return mode != Mode.OFF;
    }

    public boolean isRequired() {
        return mode == Mode.REQUIRED;
    }

    /**
     * Reads the CA's certificate, or throws a {@link ConfigurationException} with cause and remedy.
     */
    public X509Certificate readAuthority() {
        String cause = "it must hold exactly one certificate in PEM";
        try {
            final List<X509Certificate> all =
                    new PemFile(String.join("\n", TextFile.lines(authority, 1 << 20)))
                            .certificates();
            if (all.size() == 1) {
                return all.get(0);
            }
        } catch (final CharacterCodingException ex) {
            cause = "it is not text";
        } catch (final IOException | GeneralSecurityException ex) {
            cause = Errors.reason(ex);
        }
        throw new ConfigurationException(
                "cannot read the cluster's CA in %s (%s): copy ca.crt from a node's host, where 'berth node master-key' writes it"
                        .formatted(authority, cause));
    }

    /** Returns these settings, or throws as {@link #readAuthority} does if they need that file. */
    public TlsSettings checked() {
        if (isOn()) {
            readAuthority();
        }
        return this;
    }
}
