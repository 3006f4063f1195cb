package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.random;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/** Mistakes about published versions and aliases. */
final class VersionMutants {
    private VersionMutants() {}

    static List<Mutant> all() {
        return List.of(
                ofHeart(
                        "versions: each has a reservation of its own",
                        "38",
                        "ConcurrencyLimits",
                        "isReserved(function) ? held(function)",
                        "isReserved(function) ? functions.get(function, FunctionTable.IN_FLIGHT)",
                        "function limit",
                        scenario("many calls of a published version")),
                ofHeart(
                        "versions: pass the limit of the tenant",
                        "38",
                        "ConcurrencyLimits",
                        "if (isDisabled(function)) {",
                        "if (functions.isVersion(function) && !isReserved(function)) {"
                                + " return RejectReason.NONE; } else if (isDisabled(function)) {",
                        "limit of tenant",
                        scenario("many calls of a published version")),
                ofHeart(
                        "versions: keep the limits that they were published with",
                        "38",
                        "Versions",
                        "if (!wanted.equals(now)) {",
                        "if (provisioned != now.provisionedConcurrency()) {",
                        "function limit",
                        scenario("many calls of a published version")),
                ofHeart(
                        "versions: a free slot wakes no other version",
                        "38",
                        "ConcurrencyLimits",
                        "|| functions.sharesLimit(function) || ofTenant",
                        "|| ofTenant",
                        "waits though",
                        random(148, 2_000)),
                ofHeart(
                        "versions: one is deleted under its alias",
                        "versions",
                        "Versions",
                        "|| core.aliases.leadTo(version)",
                        "",
                        "deleted while an alias points to it",
                        random(132, 2_000)),
                ofHeart(
                        "versions: an alias is not rolled back",
                        "versions",
                        "Aliases",
                        "return point(alias, former(alias));",
                        "return RejectReason.NONE;",
                        "resolves to",
                        random(135, 2_000)));
    }
}
