package io.berth.wire;

import io.berth.config.TextFile;
import io.berth.storage.DurableFiles;
import io.berth.storage.PrivateFiles;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.crypto.KeyAgreement;

/**
 * An immutable key pair for Ed25519 signatures and X25519 key agreement. A problem with its file
 * throws a one-line {@link IllegalArgumentException} that never shows the private key.
 */
public final class Identity {
    /** The length of a signature in bytes. */
    public static final int SIGNATURE_LENGTH = 64;

    private static final int SEED_LENGTH = 32;
    private static final int MAX_FILE_LENGTH = 1 << 20;

    /** The bit that separates the ids of agreed keys from ids in key files, which count from 1. */
    private static final long AGREED = 1L << 31;

    private final byte[] seed;
    private final PublicKey publicKey;

    private Identity(final byte[] seed, final byte[] endingInPublicKey) {
        this.seed = seed;
        final int end = endingInPublicKey.length;
        publicKey =
                PublicKey.of(Arrays.copyOfRange(endingInPublicKey, end - PublicKey.LENGTH, end));
    }

    public static Identity generate() {
        try {
            final KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            return new Identity(
                    ((EdECPrivateKey) pair.getPrivate()).getBytes().orElseThrow(),
                    pair.getPublic().getEncoded());
        } catch (final GeneralSecurityException ex) {
            throw unsupported(ex);
        }
    }

    public static Identity load(final Path file) {
        try {
            final List<String> words = new ArrayList<>();
            for (final String line : TextFile.lines(file, MAX_FILE_LENGTH)) {
                final String word = KeyText.bare(line);
                if (word.startsWith(KeyText.PRIVATE) && !words.contains(word)) {
                    words.add(word);
                }
            }
            if (words.size() != 1) {
                throw new IllegalArgumentException(
                        "it has "
                                + words.size()
                                + " lines that begin with "
                                + KeyText.PRIVATE
                                + "; a file of 'berth keys make' has one");
            }
            final byte[] pair =
                    KeyText.parse(KeyText.PRIVATE, words.get(0), SEED_LENGTH + PublicKey.LENGTH);
            return new Identity(Arrays.copyOf(pair, SEED_LENGTH), pair);
        } catch (final IOException | IllegalArgumentException ex) {
            throw problem(file, ex);
        }
    }

    /** Loads a key pair. If the file is missing, first creates it, readable only by its owner. */
    public static Identity loadOrMake(final Path file) {
        if (!Files.exists(file)) {
            try {
                generate().write(file);
            } catch (final IOException ex) {
                throw problem(file, ex);
            }
        }
        return load(file);
    }

    private void write(final Path file) throws IOException {
        final Path directory = file.toAbsolutePath().getParent();
        PrivateFiles.createDirectory(directory, "rwxr-xr-x");

        // A temporary file is private to its owner, and hides the key until it is complete.
        final Path written = Files.createTempFile(directory, "key", ".new");
        try {
            Files.write(
                    written,
                    lines(),
                    StandardOpenOption.SYNC,
                    // Root may be writing in a directory of the service's user.
                    LinkOption.NOFOLLOW_LINKS);
            // A plain move refuses to replace a key that another process has just created.
            DurableFiles.syncName(Files.move(written, file));
        } finally {
            Files.deleteIfExists(written);
        }
    }

    /** Puts this key into an existing file, which keeps its owner and mode. */
    public void replace(final Path file) throws IOException {
        DurableFiles.write(file, lines());
    }

    private List<String> lines() {
        final byte[] pair =
                ByteBuffer.allocate(SEED_LENGTH + PublicKey.LENGTH)
                        .put(seed)
                        .put(publicKey.bytes())
                        .array();
        return List.of(
                "# Keep this file secret. Its public key: " + publicKey,
                KeyText.format(KeyText.PRIVATE, pair));
    }

    private static IllegalArgumentException problem(final Path file, final Exception cause) {
        if (file.toString().contains(KeyText.PRIVATE) || file.toString().contains(KeyText.PUBLIC)) {
            return new IllegalArgumentException(
                    "give the path of the key's file, not the key itself");
        }
        String reason = cause.getMessage();
        if (cause instanceof NoSuchFileException) {
            reason = "there is no such file; 'berth keys make FILE' creates one";
        } else if (cause instanceof AccessDeniedException) {
            reason = "permission denied to user " + System.getProperty("user.name");
        } else if (cause instanceof FileAlreadyExistsException) {
            reason += " is in the way";
        } else if (cause instanceof CharacterCodingException) {
            reason = "it is not UTF-8 text";
        }
        return new IllegalArgumentException("key " + file + ": " + reason, cause);
    }

    public PublicKey publicKey() {
        return publicKey;
    }

    /**
     * Signs a challenge, which takes milliseconds, and 0.1 s the first time in a process.
     *
     * @param purpose a word that is signed too, so that the signature is invalid for other uses.
     */
    public byte[] sign(final String purpose, final byte[] challenge) {
        try {
            final Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(
                    KeyFactory.getInstance("Ed25519")
                            .generatePrivate(
                                    new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
            signature.update(label(purpose));
            signature.update(challenge);
            return signature.sign();
        } catch (final GeneralSecurityException ex) {
            throw unsupported(ex);
        }
    }

    /**
     * Derives the key that authenticates placements between a node and a worker (rule 39). Both
     * derive the same key from their own pair and the other's public key.
     *
     * @throws IllegalArgumentException if the public key is invalid.
     */
    public KeyFile.Entry agree(final PublicKey other, final String workerName) {
        final byte[] own = publicKey.bytes();
        final byte[] theirs = other.bytes();
        final boolean isFirst = Arrays.compareUnsigned(own, theirs) < 0;
        final byte[] both = Sha256.bytesOf(isFirst ? own : theirs, isFirst ? theirs : own);
        try {
            // Derive the private scalar with which Ed25519 signs (RFC 8032).
            final byte[] scalar =
                    Arrays.copyOf(MessageDigest.getInstance("SHA-512").digest(seed), SEED_LENGTH);
            final KeyFactory keys = KeyFactory.getInstance("X25519");
            final KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(
                    keys.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, scalar)));
            agreement.doPhase(
                    keys.generatePublic(
                            new XECPublicKeySpec(NamedParameterSpec.X25519, other.montgomeryU())),
                    true);
            return new KeyFile.Entry(
                    workerName,
                    AGREED | Integer.toUnsignedLong(ByteBuffer.wrap(both).getInt()),
                    Sha256.bytesOf(label("placement"), agreement.generateSecret(), both));
        } catch (final GeneralSecurityException | ArithmeticException ex) {
            throw new IllegalArgumentException("key agreement failed with " + other, ex);
        }
    }

    static byte[] label(final String purpose) {
        return ("berth " + purpose + '\0').getBytes(StandardCharsets.UTF_8);
    }

    private static IllegalStateException unsupported(final GeneralSecurityException cause) {
        return new IllegalStateException(
                "this Java can't work with keys: " + cause.getMessage(), cause);
    }
}
