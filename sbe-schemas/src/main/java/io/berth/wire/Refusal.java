package io.berth.wire;

/** Why a node denies a peer a session. It is sent as its ordinal. */
public enum Refusal {
    NO_KEY,
    UNKNOWN_KEY,
    WITHDRAWN_KEY,
    BAD_SIGNATURE,

    /** A peer before release 0.5 does not know this reason, and reports only a rejection. */
    NEEDS_LINK;

    /** Returns a one-line remedy. {@code key} is the key that the peer presented, or null. */
    public String advice(final PublicKey key) {
        return switch (this) {
            case NEEDS_LINK ->
                    "the cluster accepts an operator's key only over a link: name its ca.crt in BERTH_CA, or use a key with fewer rights";
            case NO_KEY ->
                    "the cluster requires a key: pass its file with --key or BERTH_KEY (a"
                            + " worker: berth.worker.key), or create one with 'berth keys make' and have"
                            + " an operator add it";
            case UNKNOWN_KEY ->
                    "the cluster does not know this key: an operator can authorise it with"
                            + " 'berth keys add NAME "
                            + key
                            + " --role ROLE'";
            case WITHDRAWN_KEY ->
                    "the key "
                            + key
                            + " was revoked: create another with 'berth keys make FILE' and have an"
                            + " operator add it";
            case BAD_SIGNATURE ->
                    "the signature does not match the key "
                            + key
                            + ": use the file that 'berth keys make' wrote for this key";
        };
    }
}
