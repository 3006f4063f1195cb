package io.berth.authority;

/**
 * How far the replacement of a part of the {@link MasterKey} has come. All nodes reach a phase
 * before any enters the next.
 */
public enum RotationPhase {
    STEADY,

    /** The nodes' certificates ask all services to report, which shows that they can follow. */
    CA_ANNOUNCED,

    /** The new CA issues all certificates, and the former one is still trusted. */
    CA_SWITCHED,

    /** The new data key can decrypt, but the former one still encrypts. */
    KEY_ADDED,

    /** The new data key encrypts, while the stored values are encrypted again. */
    KEY_IN_USE;

    public boolean isOfAuthority() {
        return this == CA_ANNOUNCED || this == CA_SWITCHED;
    }

    boolean follows(final RotationPhase before) {
        return switch (this) {
            case CA_ANNOUNCED, KEY_ADDED -> before == STEADY;
            case CA_SWITCHED -> before == CA_ANNOUNCED;
            case KEY_IN_USE -> before == KEY_ADDED;
            case STEADY -> before.isOfAuthority() || before == KEY_IN_USE;
        };
    }
}
