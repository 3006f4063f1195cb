package io.berth.events.member;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.MasterKeyFile;
import io.berth.events.Broker;
import io.berth.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Encrypts the logins of brokers for the Raft log, and decrypts them for the leader. Thread-safe.
 */
final class BrokerLogins {

    private final MasterKeyFile masterKey;
    private final Consumer<String> log;
    private final Map<String, String> warned = new ConcurrentHashMap<>();

    BrokerLogins(final MasterKeyFile masterKey, final Consumer<String> log) {
        this.masterKey = masterKey;
        this.log = log;
    }

    /** Returns the form to store, or refuses a login that it cannot encrypt. */
    Broker seal(final Broker broker) {
        if (broker.hasSealedLogin()) {
            throw new IllegalArgumentException(
                    "a broker has no setting named '" + Broker.SEALED + "'");
        }
        if (broker.secrets().isEmpty()) {
            return broker;
        }

        try {
            return broker.withSecrets(
                    Map.of(
                            Broker.SEALED,
                            masterKey
                                    .get()
                                    .seal(
                                            purposeOf(broker),
                                            new String(Json.bytes(broker.secrets()), UTF_8))));
        } catch (final IOException noKey) {
            // The client would repeat a request that fails with an IOException.
            throw new IllegalArgumentException(
                    "the login cannot be encrypted, because " + noKey.getMessage(), noKey);
        }
    }

    /**
     * Returns the form to use. A login that cannot be decrypted stays sealed, and the log says why.
     */
    Broker open(final Broker stored) {
        if (!stored.hasSealedLogin()) {
            if (!stored.secrets().isEmpty()) {
                warn(
                        stored,
                        "is stored unencrypted: repeat its 'berth brokers add' with a new login");
            }
            return stored;
        }
        try {
            final String json =
                    masterKey.get().open(purposeOf(stored), stored.secrets().get(Broker.SEALED));
            final Map<String, String> login = new HashMap<>();
            Json.objectOf(json.getBytes(UTF_8))
                    .forEachEntry((key, value) -> login.put(key, value.asText()));
            warned.remove(stored.name());
            return stored.withSecrets(login);
        } catch (final IOException ex) {
            warn(stored, "cannot be decrypted, because " + ex.getMessage());
            return stored;
        }
    }

    /** Returns whether a login is encrypted, but not under the current master key. */
    boolean isOutdated(final Broker stored) throws IOException {
        return stored.hasSealedLogin()
                && !masterKey.get().isCurrent(stored.secrets().get(Broker.SEALED));
    }

    private static String purposeOf(final Broker broker) {
        return "broker " + broker.name();
    }

    private void warn(final Broker broker, final String problem) {
        if (!problem.equals(warned.put(broker.name(), problem))) {
            log.accept("warning: the login of " + broker + ' ' + problem);
        }
    }
}
