package io.berth.events;

import io.berth.events.wire.Ranges;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * An SQS-compatible server or a Kafka cluster, which an operator has named for some tenants.
 *
 * @param address the URL of SQS, or Kafka's bootstrap servers, separated by commas.
 * @param region the region for which requests to SQS are signed; empty for Kafka.
 * @param secrets {@link #KEY_ID} and {@link #SECRET_KEY} for SQS, or the properties of Kafka's
 *     client. The store never returns them.
 */
public record Broker(
        String name,
        Kind kind,
        String address,
        String region,
        List<String> tenants,
        Map<String, String> secrets) {
    public static final String KEY_ID = "aws_access_key_id";
    public static final String SECRET_KEY = "aws_secret_access_key";
    public static final int MAX_BROKERS = 100;

    /** The only key of {@link #secrets} once the store has encrypted them. */
    public static final String SEALED = "=";

    /** The feature level from which the store can encrypt, and therefore accepts, a login. */
    public static final int SEALED_LEVEL = 4;

    private static final int MAX_ADDRESS = 2_000;
    private static final int MAX_TENANTS = 100;
    private static final int MAX_SECRETS = 64 << 10;

    /** Covers JSON's longest escapes in Base64. */
    private static final int MAX_SEALED = 9 * MAX_SECRETS;

    private static final String SERVER = "[\\w.\\[\\]:-]{1,255}:\\d{1,5}";

    /** The protocols of brokers. */
    public enum Kind {
        SQS,
        KAFKA
    }

    public Broker {
        if (!name.matches("[\\w.-]{1,64}")) {
            throw new IllegalArgumentException(
                    "the name of a broker must have 1 to 64 letters, digits, '-', '_' or '.'");
        }
        Ranges.within("the length of the address", address.length(), 1, MAX_ADDRESS);
        if (Objects.requireNonNull(kind, "kind") == Kind.SQS) {
            checkSqs(address, region);
        } else if (!Stream.of(address.split(",", -1)).allMatch(server -> server.matches(SERVER))) {
            throw new IllegalArgumentException(
                    "Kafka's bootstrap servers must have the form HOST:PORT,HOST:PORT");
        }
        Ranges.name("region", region, 0);
        Ranges.within("the number of tenants", tenants.size(), 1, MAX_TENANTS);
        tenants.forEach(tenant -> Ranges.name("tenant", tenant, 1));
        tenants = List.copyOf(tenants);
        secrets = Collections.unmodifiableMap(new TreeMap<>(secrets));
        Ranges.within(
                "the length of the broker's settings",
                secrets.toString().length(),
                0,
                secrets.containsKey(SEALED) ? MAX_SEALED : MAX_SECRETS);
    }

    /** Returns whether the login is encrypted, so that no client can use it. */
    public boolean hasSealedLogin() {
        return secrets.containsKey(SEALED);
    }

    public Broker withSecrets(final Map<String, String> other) {
        return new Broker(name, kind, address, region, tenants, other);
    }

    private static void checkSqs(final String address, final String region) {
        if (!address.matches("https?://[\\w.\\[\\]:-]+(/[\\w./-]*)?")) {
            throw new IllegalArgumentException(
                    "the address of SQS must be a URL such as http://localhost:9324");
        }
        if (!region.matches("[\\w-]{1,64}")) {
            throw new IllegalArgumentException("the region must be a name such as us-east-1");
        }
    }

    /** Returns the tenant's SQS broker in the queue's region, or else its only SQS broker. */
    public static Optional<Broker> ofQueue(
            final List<Broker> all, final String tenant, final QueueArn queue) {
        final List<Broker> own = usable(all, tenant, Kind.SQS).toList();
        return own.stream()
                .filter(broker -> own.size() == 1 || broker.region.equals(queue.region()))
                .findFirst();
    }

    /** Returns the tenant's broker from which a mapping reads. */
    public static Optional<Broker> ofMapping(final List<Broker> all, final Mapping mapping) {
        final String tenant = mapping.target().tenant();
        final Mapping.Source source = mapping.source();
        if (source.kind() == Kind.SQS) {
            return ofQueue(all, tenant, source.queue());
        }
        return usable(all, tenant, Kind.KAFKA)
                .filter(broker -> sharesServer(broker.address, source.address()))
                .findFirst();
    }

    /** Returns whether one tenant's queue ARN or bootstrap servers could mean either broker. */
    public boolean isMistakenFor(final Broker other) {
        return !name.equals(other.name)
                && kind == other.kind
                && !Collections.disjoint(tenants, other.tenants)
                && (kind == Kind.SQS ? region.equals(other.region) : sharesServerWith(other));
    }

    public boolean sharesServerWith(final Broker other) {
        return sharesServer(address, other.address);
    }

    static boolean sharesServer(final String servers, final String others) {
        return !Collections.disjoint(List.of(servers.split(",")), List.of(others.split(",")));
    }

    private static Stream<Broker> usable(
            final List<Broker> all, final String tenant, final Kind kind) {
        return all.stream()
                .filter(broker -> broker.kind == kind && broker.tenants.contains(tenant));
    }

    @Override
    public String toString() {
        return "broker " + name;
    }
}
