package io.berth.ops.apps;

import io.berth.client.FunctionVersions;
import io.berth.deploy.AliasRollouts;
import io.berth.ops.functions.RolloutText;
import io.berth.rollout.Rollout;
import io.berth.rollout.RolloutPlan;
import io.berth.wire.Route;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Prints the progress of a deployment's rollouts, and collects their reports. Thread-safe. */
final class RolloutReport implements AliasRollouts.Display {
    final List<Map<String, Object>> json = new CopyOnWriteArrayList<>();

    private final PrintStream out;

    RolloutReport(final PrintStream out) {
        this.out = out;
    }

    /** Keeps the lines of one rollout together. */
    private synchronized void print(final Runnable lines) {
        lines.run();
    }

    @Override
    public AliasRollouts.Progress begin(final FunctionVersions function, final RolloutPlan plan) {
        final RolloutText text = new RolloutText(function, plan, out);
        return new AliasRollouts.Progress() {
            @Override
            public void onShift(final Route route) {
                print(() -> text.onShift(route));
            }

            @Override
            public void onStepEnd(final Rollout.Step step) {
                print(
                        () -> {
                            out.printf(
                                    "calls of %s:%s in this step%n", function.name(), plan.alias());
                            text.onStepEnd(step);
                        });
            }

            @Override
            public void onWarning(final String warning) {
                print(() -> text.onWarning(warning));
            }

            @Override
            public void onEnd(final Rollout.Result result) {
                print(() -> json.add(text.end(result)));
            }
        };
    }
}
