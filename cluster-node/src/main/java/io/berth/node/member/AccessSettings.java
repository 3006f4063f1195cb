package io.berth.node.member;

import io.berth.authority.MasterKeyFile;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A node's access control settings.
 *
 * @param firstOperator the first key of a new cluster, or null to start without requiring keys.
 * @param sources additional source hosts from which other nodes may send.
 * @param masterKey the file of the cluster's master key, which need not exist.
 */
public record AccessSettings(Grant firstOperator, List<String> sources, Path masterKey) {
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
                    properties.pathOrSibling(MasterKeyFile.KEY, MasterKeyFile.NAME));
        } catch (final IllegalArgumentException problem) {
            throw new ConfigurationException(OPERATOR + ": " + problem.getMessage());
        }
    }
}
