package io.berth.proof.balance;

import java.util.List;

/** A group of cases that can be selected by its name. */
public enum Part {
    HAPROXY(new Layout(2, 1, Hosting.PINNED), "wrk", "haproxy", "python3"),
    NGINX(new Layout(1, 1, Hosting.COMBINED), "wrk", "nginx", "node"),
    SEPARATE(new Layout(1, 1, Hosting.SEPARATE), "wrk", "nginx", "node"),
    OTHER_HOST(new Layout(1, 1, Hosting.TWO_HOSTS), "wrk", "nginx", "node"),
    BURSTS(new Layout(2, 1, Hosting.COMBINED), "wrk", "python3"),
    LONG_CALLS(new Layout(2, 2, Hosting.PINNED), "haproxy", "python3"),
    MIX(new Layout(2, 2, Hosting.PINNED), "haproxy", "python3"),
    UNEQUAL(new Layout(2, 2, Hosting.PINNED), "haproxy", "python3"),
    FRONT_ENDS(new Layout(2, 2, Hosting.PINNED), "haproxy", "python3"),
    OPEN_LOOP(new Layout(2, 1, Hosting.COMBINED), "wrk", "nginx", "node");

    /** Where the workers run. */
    enum Hosting {
        /** The first worker shares a process with the first front end, as by default. */
        COMBINED,
        /** Each worker has a process of its own. */
        SEPARATE,
        /** Each worker has a process and a CPU of its own. */
        PINNED,
        /** The worker is in a network namespace, behind a link with Ethernet's MTU. */
        TWO_HOSTS
    }

    /** The cluster that a part needs. Parts with equal layouts share a cluster. */
    record Layout(int workers, int frontEnds, Hosting hosting) {
        boolean isPinned() {
            return hosting == Hosting.PINNED;
        }
    }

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
