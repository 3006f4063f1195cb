package io.berth.registry.rotation;

import io.berth.authority.RotationPhase;
import io.berth.control.RotationReport;
import io.berth.errors.Failure;
import io.berth.registry.join.TokenLedger;
import io.berth.registry.rotation.RotationMessages.Heard;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Replaces the cluster's CA. The former one certifies it, so that no peer has to know it in
 * advance.
 */
public final class AuthorityRotation {
    /** What a command prints after a rotation. */
    public static final String NEXT_STEPS =
            "Copy master.key from a node's host to a safe place again, and give its ca.crt to HTTPS clients. Join tokens no longer work.";

    private final RotationContext context;
    private final RotatingNodes nodes;
    private final RotatingServices services;

    public AuthorityRotation(final RotationContext context) {
        this.context = context;
        nodes = new RotatingNodes(context);
        services = new RotatingServices(context, nodes);
    }

    /** Runs or continues the rotation, and returns the report. */
    public Map<String, Object> run(final boolean replacesLogins) {
        final Map<String, Object> report = new LinkedHashMap<>();
        nodes.begin(RotationPhase.CA_ANNOUNCED);
        services.survey();
        if (nodes.newest().phase() == RotationPhase.CA_ANNOUNCED) {
            context.lines()
                    .accept(
                            "Waiting for the workers and front ends, which notice a rotation within 30 s.");
            try {
                await(AuthorityRotation::problemOf);
            } catch (final Failure behind) {
                // Nothing has changed yet, and an open rotation would keep the master key from
                // being replaced.
                nodes.advance(RotationPhase.STEADY);
                throw behind;
            }
            deleteTokens();
            nodes.advance(RotationPhase.CA_SWITCHED);
        }
        final String issuer = nodes.newest().issuer();
        if (nodes.newest().phase() == RotationPhase.CA_SWITCHED) {
            context.lines().accept("All nodes use the new CA.");
            await(
                    one ->
                            one.issuer().equals(issuer)
                                    ? ""
                                    : "it has no new certificate yet, and its log says why");
            context.lines()
                    .accept(
                            "Workers and front ends have new certificates: "
                                    + services.expected().size()
                                    + '.');
            if (replacesLogins) {
                report.putAll(new LoginRotation(context, nodes, services).run());
            }
            deleteTokens();
            nodes.advance(RotationPhase.STEADY);
        }
        context.lines().accept("No node trusts the former CA.");
        // A repeated command would begin another rotation, and these follow by themselves.
        services.awaitEnd(
                (name, reports) ->
                        obstacleIn(
                                reports,
                                one ->
                                        one.trusted().equals(issuer)
                                                ? problemOf(one)
                                                : "it has not confirmed that it trusts only the new CA"));

        context.lines()
                .accept("The CA is replaced, and has the SHA-256 fingerprint " + issuer + '.');
        report.put("fingerprint", issuer);
        report.put("behind", services.skipped());
        return report;
    }

    /** Only the joining host checks a token's fingerprint, and a thief's need not. */
    private void deleteTokens() {
        context.withDocuments(TokenLedger::deleteAll);
    }

    private static String problemOf(final RotationReport report) {
        return report.problem().isEmpty()
                ? ""
                : report.problem()
                        + "; give that file to its user, and restart it with this release's unit";
    }

    private void await(final Function<RotationReport, String> obstacle) {
        services.await((name, reports) -> obstacleIn(reports, obstacle));
    }

    private static String obstacleIn(
            final List<Heard> reports, final Function<RotationReport, String> obstacle) {
        return reports.stream()
                .map(Heard::report)
                .map(obstacle)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }
}
