package io.berth.proof.harness;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A fault-injection test on a cluster of real processes. {@link DrillRunner} runs the same code
 * from the command line and in the system tests.
 *
 * @param name the name on the command line, such as {@code leader-kill}.
 * @param summary one line that states the fault and the guarantee.
 * @param obstacle returns why the drill cannot run on this machine, or empty if it can.
 * @param body injects the fault and checks the guarantee. The runner then checks the invariants
 *     that all drills share.
 */
public record Drill(
        String name,
        String summary,
        Supplier<Optional<String>> obstacle,
        Consumer<DrillContext> body) {
    /** Creates a drill that can run on every machine. */
    public Drill(final String name, final String summary, final Consumer<DrillContext> body) {
        this(name, summary, Optional::empty, body);
    }
}
