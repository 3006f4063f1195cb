package io.berth.proof.soak;

/** Why a call was slow. An earlier one also explains the later ones that it brings about. */
enum TailCause {
    ELECTION("election"),
    SNAPSHOT("snapshot"),
    COLLECTION("garbage collection"),
    STALL("stall of the machine"),
    COLD_START("cold start"),
    QUEUE("queue"),
    UNKNOWN("unknown");

    final String text;

    TailCause(final String text) {
        this.text = text;
    }
}
