package io.berth.proof.links;

import io.berth.proof.harness.Harness;
import java.util.List;

/** What carries a cluster's traffic. Both kinds require TLS for control requests. */
enum Transport {
    UDP("UDP"),
    LINKS("links");

    static final List<Transport> BOTH = List.of(values());

    private final String label;

    Transport(final String label) {
        this.label = label;
    }

    /** Applies this transport to the cluster that the harness will start. */
    <H extends Harness> H applyTo(final H harness) {
        if (this == LINKS) {
            harness.links(true);
        } else {
            harness.onlyTls();
        }
        return harness;
    }

    @Override
    public String toString() {
        return label;
    }
}
