package io.berth.simulation.check;

import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.Map;

/** Checks that no start takes a tenant's sandboxes above its memory quota (rule 61). */
public final class QuotaChecker {
    private final KnownLimits limits;
    private final Map<String, Long> quotasMb = new HashMap<>();

    public QuotaChecker(final KnownLimits limits) {
        this.limits = limits;
    }

    public void onStep(final Step step) {
        if (step.is("setTenant") && step.command().number("memoryQuotaMb") >= 0) {
            // Starts in this entry precede the command, so they fall under the previous quota.
            if (step.said("adminResult").stream()
                    .anyMatch(result -> result.argument("reason").toString().equals("NONE"))) {
                quotasMb.put(
                        step.command().argument("tenant"), step.command().number("memoryQuotaMb"));
            }
        } else if (!quotasMb.isEmpty()) {
            for (final LiveSandbox sandbox : step.after().sandboxes().values()) {
                if (!step.before().sandboxes().containsKey(sandbox.sandboxId())) {
                    check(tenantOf(sandbox), step.after());
                }
            }
        }
    }

    private void check(final String tenant, final StateView state) {
        final long quotaMb = quotasMb.getOrDefault(tenant, 0L);
        final long usedMb =
                state.sandboxes().values().stream()
                        .filter(sandbox -> tenantOf(sandbox).equals(tenant))
                        .mapToLong(LiveSandbox::memoryMb)
                        .sum();
        if (quotaMb > 0 && usedMb > quotaMb) {
            throw new CheckFailure(
                    "a sandbox start takes tenant "
                            + tenant
                            + " to "
                            + usedMb
                            + " MB, above its quota of "
                            + quotaMb);
        }
    }

    private String tenantOf(final LiveSandbox sandbox) {
        return limits.function(sandbox.functionId()).settings().tenant();
    }
}
