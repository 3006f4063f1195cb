package io.berth.wire;

/** Why a node lets somebody not in. It travels as its ordinal. */
public enum Refusal {
    NO_KEY,
    UNKNOWN_KEY,
    WITHDRAWN_KEY,
    BAD_SIGNATURE;

    /**
     * One line that says what to do.
     *
     * @param key that was shown; null: none.
     */
    public String advice(final PublicKey key) {
        return switch (this) {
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
                    "the signature is not that of "
                            + key
                            + ": use the file that 'berth keys make' wrote for this key";
        };
    }
}
