package io.berth.node.member;

import io.berth.authority.MasterKeyFile;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A node's access control settings.
 *
 * @param firstOperator the first key of a new cluster, or null to start without requiring keys.
 * @param sources additional source hosts from which other nodes may send.
 * @param masterKey the file of the cluster's master key, which need not exist.
 * @param namesLinks whether the settings say if links are used, instead of leaving it open.
 * @param certificateLife how long the certificates that this process issues are valid.
 */
public record AccessSettings(
        Grant firstOperator,
        List<String> sources,
        Path masterKey,
        TlsSettings tls,
        boolean namesLinks,
        Duration certificateLife) {
    private static final int MAX_PORT = 65_535;
    private static final String OPERATOR = "berth.keys.operator";
    public static final String SOURCES = "berth.cluster.sources";

    public static AccessSettings read(final ProcessProperties properties) {
        final List<String> sources =
                Arrays.stream(properties.text(SOURCES, "").split("[,;\\s]+"))
                        .filter(host -> !host.isEmpty())
                        .toList();
        for (final String host : sources) {
            if (!host.matches("[\\w.-]+|\\[?[\\p{XDigit}]*:[\\p{XDigit}]*:[\\p{XDigit}:.]*]?")) {
                throw ProcessProperties.bad(
                        SOURCES, host, "addresses or host names, without port or mask");
            }
        }
        final String operator = properties.text(OPERATOR);
        try {
            return new AccessSettings(
                    operator == null
                            ? null
                            : Grant.of("operator", PublicKey.parse(operator), KeyRole.OPERATOR),
                    sources,
                    properties.pathOrSibling(MasterKeyFile.KEY, MasterKeyFile.NAME),
                    TlsSettings.read(properties),
                    properties.text(LinkSettings.KEY) != null,
                    Duration.ofNanos(
                            properties.durationNs(
                                    "berth.tls.lifetime",
                                    TimeUnit.DAYS.toNanos(30),
                                    TimeUnit.SECONDS.toNanos(10),
                                    TimeUnit.DAYS.toNanos(365))));
        } catch (final IllegalArgumentException problem) {
            throw new ConfigurationException(OPERATOR + ": " + problem.getMessage());
        }
    }

    /** Throws a {@link ConfigurationException} if links are on, but cannot work for this group. */
    void checkLinks(final List<MemberEndpoints> members) {
        if (!tls.links().isOn()) {
            return;
        }
        for (final MemberEndpoints member : members) {
            final int linkPort = MemberEndpoints.port(member.ingress()) + LinkSettings.PORT_OFFSET;
            final String link = MemberEndpoints.host(member.ingress()) + ':' + linkPort;
            if (linkPort > MAX_PORT
                    || members.stream()
                            .anyMatch(
                                    other ->
                                            other.ingress().equals(link)
                                                    || other.consensus().equals(link))) {
                throw new ConfigurationException(
                        "%s: member %s needs the TCP port %s, which is not free: leave six ports for each member in %s"
                                .formatted(
                                        LinkSettings.KEY, member.id(), link, MemberEndpoints.KEY));
            }
            if (Arrays.stream(member.endpoints())
                            .map(one -> MemberEndpoints.port(one[1]))
                            .distinct()
                            .count()
                    < member.endpoints().length) {
                throw new ConfigurationException(
                        "%s: member %s has two endpoints with the same port: give each its own in %s"
                                .formatted(LinkSettings.KEY, member.id(), MemberEndpoints.KEY));
            }
        }
    }

    /**
     * Completes a change of the master key that a crash has interrupted. Throws {@link
     * NodeStartException}.
     */
    public void recoverMasterKey(final Path nodeDir) {
        try {
            new MasterKeyFile(masterKey).recover(nodeDir.resolve(MasterKeyFile.JOURNAL));
        } catch (final IOException ex) {
            throw NodeStartException.badEnvironment(
                    "cannot complete the change of %s (%s): let the node's user write it"
                            .formatted(masterKey, Errors.reason(ex)));
        }
    }
}
