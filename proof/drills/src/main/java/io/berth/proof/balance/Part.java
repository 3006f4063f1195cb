package io.berth.proof.balance;

import java.util.List;

/** A group of cases that can be selected by its name. */
public enum Part {
    HAPROXY(new Layout(2, 1, true), "wrk", "haproxy", "python3"),
    NGINX(new Layout(1, 1, false), "wrk", "nginx", "node"),
    BURSTS(new Layout(2, 1, false), "wrk", "python3"),
    LONG_CALLS(new Layout(2, 2, true), "haproxy", "python3"),
    MIX(new Layout(2, 2, true), "haproxy", "python3"),
    UNEQUAL(new Layout(2, 2, true), "haproxy", "python3"),
    FRONT_ENDS(new Layout(2, 2, true), "haproxy", "python3"),
    OPEN_LOOP(new Layout(2, 1, false), "wrk", "nginx", "node");

    /**
     * The cluster that a part needs. Parts with equal layouts share a cluster.
     *
     * @param isPinned whether each worker is confined to one CPU.
     */
    record Layout(int workers, int frontEnds, boolean isPinned) {}

    private final Layout layout;
    private final List<String> programs;

    Part(final Layout layout, final String... programs) {
        this.layout = layout;
        this.programs = List.of(programs);
    }

    Layout layout() {
        return layout;
    }

    List<String> programs() {
        return programs;
    }
}
