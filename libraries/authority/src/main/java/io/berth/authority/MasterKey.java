package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.Trust;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The one secret of a cluster that is in no backup: the private key of its certificate authority,
 * and the keys that encrypt stored secrets. Only the hosts of nodes have it. Immutable.
 *
 * <p>What a rotation adds to the text is in blocks of its own.
 */
public final class MasterKey {
    private static final String DATA_KEY = "BERTH DATA KEY";
    private static final String LINK = "BERTH CA LINK";
    private static final String FORMER = "BERTH FORMER CA";
    private static final String STATE = "BERTH ROTATION";
    private static final String SEALED = "berth-sealed-1:";
    private static final Pattern KEY_ID =
            Pattern.compile(SEALED + "([0-9a-f]{" + DataKey.ID_DIGITS + "}):");

    /** A client can miss this many rotations of the CA. Each lengthens every handshake. */
    private static final int MAX_LINKS = 4;

    private final Authority authority;

    /** The first encrypts, and the others only decrypt. */
    private final List<DataKey> dataKeys;

    private final long version;
    private final RotationPhase phase;

    /**
     * @param links for each rotation the new CA, signed by its predecessor; the newest comes first.
     * @param trusted the predecessor while it is still trusted, and otherwise the CA itself.
     */
    private record Authority(
            X509Certificate own,
            PrivateKey key,
            List<X509Certificate> links,
            X509Certificate trusted) {
        Authority successor() throws IOException {
            final KeyPair pair = IssuedCertificate.newKeyPair();
            final X500Principal name = own.getSubjectX500Principal();
            final X509Certificate link =
                    Issuer.forAuthority(
                            name, pair.getPublic(), new KeyPair(own.getPublicKey(), key));
            return new Authority(
                    Issuer.forAuthority(name, pair.getPublic(), pair),
                    pair.getPrivate(),
                    Stream.concat(Stream.of(link), links.stream()).limit(MAX_LINKS).toList(),
                    own);
        }
    }

    private MasterKey(
            final Authority authority,
            final List<DataKey> dataKeys,
            final long version,
            final RotationPhase phase) {
        this.authority = authority;
        this.dataKeys = List.copyOf(dataKeys);
        this.version = version;
        this.phase = phase;
    }

    public static MasterKey generate() throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        final X509Certificate own =
                Issuer.forAuthority(
                        new X500Principal("CN=Berth cluster " + UUID.randomUUID()),
                        pair.getPublic(),
                        pair);
        return new MasterKey(
                new Authority(own, pair.getPrivate(), List.of(), own),
                List.of(DataKey.generate()),
                0,
                RotationPhase.STEADY);
    }

    /** Returns the key of the next phase. Throws {@link IllegalArgumentException} for any other. */
    public MasterKey advance(final RotationPhase next) throws IOException {
        if (!next.follows(phase)) {
            throw new IllegalArgumentException(
                    "a rotation cannot go from " + phase + " to " + next);
        }
        final List<DataKey> keys = new ArrayList<>(dataKeys);
        if (next == RotationPhase.KEY_ADDED) {
            keys.add(DataKey.generate());
        } else if (next == RotationPhase.KEY_IN_USE) {
            Collections.rotate(keys, 1);
        } else if (phase == RotationPhase.KEY_IN_USE) {
            // The previous key stays, for a value that was on its way during the rotation.
            keys.subList(2, keys.size()).clear();
        }
        return new MasterKey(
                next == RotationPhase.CA_SWITCHED
                        ? authority.successor()
                        : new Authority(
                                authority.own, authority.key, authority.links, authority.own),
                keys,
                version + 1,
                next);
    }

    /** Reads what {@link #text} has written. The exception never shows any of the text. */
    public static MasterKey parse(final String text) throws IOException {
        final PemFile pem = new PemFile(text);
        try {
            final List<X509Certificate> certificates = pem.certificates();
            final List<DataKey> keys = pem.blocks(DATA_KEY).stream().map(DataKey::new).toList();
            if (certificates.size() == 1
                    && pem.hasKey()
                    && pem.isComplete()
                    && !keys.isEmpty()
                    && keys.stream().allMatch(key -> key.bytes().length == DataKey.KEY_BYTES)) {
                final X509Certificate own = certificates.get(0);
                final Authority authority =
                        new Authority(
                                own,
                                pem.keyLike(own.getPublicKey()),
                                pem.certificates(LINK),
                                pem.certificates(FORMER).stream().findFirst().orElse(own));
                final String state =
                        pem.blocks(STATE).stream()
                                .map(block -> new String(block, UTF_8))
                                .findFirst()
                                .orElse("0 STEADY");
                final String[] words = state.split(" ");
                final MasterKey key =
                        new MasterKey(
                                authority,
                                keys,
                                Long.parseLong(words[0]),
                                RotationPhase.valueOf(words[1]));
                if (key.version == 0 || key.state().equals(state)) {
                    return key;
                }
            }
        } catch (final GeneralSecurityException
                | IllegalArgumentException
                | IndexOutOfBoundsException ignored) {
            // The parser's message could reveal a part of the key.
        }
        throw new IOException("it is truncated, or is not a master key");
    }

    /** The state comes first, so that its checksum shows if the rest is cut off. */
    public String text() {
        return "# The master key of a Berth cluster. Keep it secret, and keep a copy apart from the backups.\n"
                + (version == 0 ? "" : PemFile.format(STATE, state().getBytes(UTF_8)))
                + blocks();
    }

    private String state() {
        return version + " " + phase + ' ' + Sha256.of(blocks().getBytes(UTF_8));
    }

    private String blocks() {
        final StringBuilder text =
                new StringBuilder(PemFile.format(authority.own))
                        .append(PemFile.format("PRIVATE KEY", authority.key.getEncoded()));
        dataKeys.forEach(key -> text.append(PemFile.format(DATA_KEY, key.bytes())));
        authority.links.forEach(link -> text.append(PemFile.format(LINK, link)));
        if (phase == RotationPhase.CA_SWITCHED) {
            text.append(PemFile.format(FORMER, authority.trusted));
        }
        return text.toString();
    }

    /** Returns a number that grows with each phase of each rotation. */
    public long version() {
        return version;
    }

    public RotationPhase phase() {
        return phase;
    }

    /** Returns the CA that issues certificates. */
    public X509Certificate authority() {
        return authority.own;
    }

    /** Returns the CA that all processes and clients trust, which lags behind during a rotation. */
    public X509Certificate trusted() {
        return authority.trusted;
    }

    /** Returns whether a CA is an earlier, the current or a later one of this key's cluster. */
    public boolean isOfCluster(final X509Certificate other) {
        return other.getSubjectX500Principal().equals(authority.own.getSubjectX500Principal());
    }

    /** Returns whether a client that trusts this CA accepts the certificates of this key. */
    public boolean isTrustedUnder(final X509Certificate other) {
        return other.equals(authority.own)
                || authority.links.stream().anyMatch(link -> Trust.hasSigned(other, link));
    }

    /** Returns what a server shows, so that clients with an earlier CA accept it too. */
    public List<X509Certificate> chainOf(final X509Certificate issued) {
        return Stream.of(List.of(issued), authority.links, List.of(authority.own))
                .flatMap(List::stream)
                .toList();
    }

    PrivateKey signingKey() {
        return authority.key;
    }

    /** Returns the key that encrypts. */
    public DataKey dataKey() {
        return dataKeys.get(0);
    }

    /** Returns the key with this ID, if it is the current or the previous one. */
    public Optional<DataKey> dataKey(final String id) {
        return dataKeys.stream().filter(key -> key.id().equals(id)).findFirst();
    }

    /** Returns the ID of the key that encrypts. */
    public String id() {
        return dataKey().id();
    }

    /** Encrypts a value as text, which names its key. See {@link DataKey} for the purpose. */
    public String seal(final String purpose, final String value) {
        return SEALED
                + id()
                + ':'
                + Base64.getEncoder()
                        .encodeToString(dataKey().seal(purpose, value.getBytes(UTF_8)));
    }

    /** Returns the {@link #id} of each sealed value in a text. */
    public static List<String> idsIn(final String text) {
        return KEY_ID.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /** Returns whether a value is sealed with the key that encrypts now. */
    public boolean isCurrent(final String sealed) {
        return sealed.startsWith(SEALED + id() + ':');
    }

    /** Decrypts what {@link #seal} has returned for the same purpose. */
    public String open(final String purpose, final String sealed) throws IOException {
        final Matcher id = KEY_ID.matcher(sealed);
        final boolean isNamed = id.lookingAt();
        try {
            final Optional<byte[]> value =
                    (isNamed ? dataKey(id.group(1)) : Optional.<DataKey>empty())
                            .flatMap(
                                    key ->
                                            key.open(
                                                    purpose,
                                                    Base64.getDecoder()
                                                            .decode(sealed.substring(id.end()))));
            if (value.isPresent()) {
                return new String(value.get(), UTF_8);
            }
        } catch (final IllegalArgumentException ignored) {
            // Damage has the same remedies as a wrong key.
        }
        throw new IOException(
                "it was encrypted under another master key%s: give the nodes that key, or set the value again"
                        .formatted(
                                isNamed && dataKey(id.group(1)).isEmpty()
                                        ? " (ID " + id.group(1) + ')'
                                        : ""));
    }

    /**
     * Like {@link #open}, for a request that proves its rights by the key. A replaced key proves
     * nothing.
     */
    public String openCurrent(final String purpose, final String sealed) throws IOException {
        if (!isCurrent(sealed)) {
            throw new IOException(
                    "the request is not sealed with the cluster's master key, which has the ID "
                            + id()
                            + ": copy that from a node's host");
        }
        return open(purpose, sealed);
    }
}
