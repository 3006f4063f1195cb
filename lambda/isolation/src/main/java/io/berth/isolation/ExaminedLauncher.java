package io.berth.isolation;

import java.util.List;

/** A launcher that has tested what the host supports. */
interface ExaminedLauncher extends Launcher {
    /** Returns the state of isolation, network, limits and /tmp in this order, and then others. */
    List<Protection> protections();
}
