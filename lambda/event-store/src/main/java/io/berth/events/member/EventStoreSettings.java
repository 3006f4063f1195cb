package io.berth.events.member;

import io.berth.authority.MasterKeyFile;
import io.berth.config.ConfigurationException;
import io.berth.config.JdkAccess;
import io.berth.config.ProcessProperties;
import io.berth.control.EventStoreAddress;
import io.berth.node.member.AccessSettings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.tls.TlsSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;

/**
 * The settings of an event store member.
 *
 * @param member its own, which have the form of a node's.
 * @param node those of the placement node on its host, whose key it uses.
 */
public record EventStoreSettings(NodeConfiguration member, NodeConfiguration node) {
    /** The key that names the node's settings file. Only a member's file has it. */
    public static final String NODE_KEY = "berth.events.node";

    /** Aeron limits a message to an eighth of this, which must hold the largest event. */
    static final int TERM_LENGTH = 16 << 20;

    /**
     * Throws {@link NodeStartException} for an invalid setting. {@code log} receives warnings and
     * the settings in effect.
     */
    public static EventStoreSettings load(final Path file, final Consumer<String> log) {
        try {
            JdkAccess.require();
            final ProcessProperties properties = withDefaults(ProcessProperties.load(file));
            final Path nodeFile =
                    properties.requiredPath(NODE_KEY, "the settings file of the node on this host");
            if (TlsSettings.read(properties).isOn()) {
                final AccessSettings ofNode = nodeOf(nodeFile).access();
                properties
                        .withDefault(MasterKeyFile.KEY, ofNode.masterKey().toString())
                        .withDefault(TlsSettings.CA, ofNode.tls().authority().toString());
            }
            final NodeConfiguration member = NodeConfiguration.read(properties);
            properties.warnings().forEach(line -> log.accept("warning: " + line));
            check(member, properties);
            log.accept("settings " + properties.inForce());
            final NodeConfiguration node = nodeOf(nodeFile);
            member.memberList().follow(node);
            return new EventStoreSettings(member, node);
        } catch (final ConfigurationException invalid) {
            throw NodeStartException.badConfiguration(invalid.getMessage());
        }
    }

    private static ProcessProperties withDefaults(final ProcessProperties properties) {
        return properties
                .withDefault("berth.log.term", "16m")
                .withDefault("berth.archive.segment", "64m")
                .withDefault("berth.file.sync.level", "1")
                .withDefault("berth.backup.interval", "24h")
                .withDefault("berth.backup.keep", "2")
                .withDefault("berth.sessions.max", "16")
                .withDefault("berth.session.timeout", "30s")
                .withDefault("berth.shm.min", "128m");
    }

    private static void check(final NodeConfiguration member, final ProcessProperties properties) {
        require(
                member.fileSyncLevel() > 0,
                properties,
                "berth.file.sync.level",
                "1 or 2, because an accepted event must be on disk");
        require(
                member.logTermLength() >= TERM_LENGTH,
                properties,
                "berth.log.term",
                "at least 16m, so that the largest event fits");
        require(
                member.profile() == NodeProfile.DEV,
                properties,
                "berth.profile",
                "dev, because a member waits for its disk anyway");
    }

    private static void require(
            final boolean isValid,
            final ProcessProperties properties,
            final String key,
            final String allowed) {
        if (!isValid) {
            throw ProcessProperties.bad(key, properties.text(key), allowed);
        }
    }

    /** The environment and the system properties are the member's, so they do not apply here. */
    private static NodeConfiguration nodeOf(final Path file) {
        try {
            return NodeConfiguration.read(ProcessProperties.load(file, Map.of(), new Properties()));
        } catch (final ConfigurationException invalid) {
            throw new ConfigurationException(NODE_KEY + "=" + file + ": " + invalid.getMessage());
        }
    }

    /** Returns what the node on this host tells clients about the store. */
    EventStoreAddress address() {
        return new EventStoreAddress(member.ingress(), MemberEndpoints.format(member.members()));
    }
}
