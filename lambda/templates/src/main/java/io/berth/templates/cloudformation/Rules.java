package io.berth.templates.cloudformation;

import io.berth.document.DocumentException;
import io.berth.document.Node;
import io.berth.templates.Omission;
import java.util.List;
import java.util.Set;

/** Checks the section {@code Rules}, with which a template forbids combinations of parameters. */
final class Rules {
    private Rules() {}

    static void check(final Stack stack, final Node section, final List<Omission> omissions) {
        section.entries()
                .forEach(
                        (name, rule) -> {
                            final String subject = "Rules." + name;
                            try {
                                check(stack.conditions(), subject, rule, omissions);
                            } catch (final DocumentException unsupported) {
                                omissions.add(
                                        Omission.stopping(
                                                rule.position(),
                                                subject,
                                                "Berth cannot check it: "
                                                        + unsupported.getMessage()));
                            }
                        });
    }

    private static void check(
            final Conditions conditions,
            final String subject,
            final Node rule,
            final List<Omission> omissions) {
        final Conditions.Truth applies =
                rule.has("RuleCondition")
                        ? conditions.of(rule.get("RuleCondition"))
                        : new Conditions.Truth(true, Set.of());
        if (applies.isKnown() && !applies.holds()) {
            return;
        }
        for (final Node assertion : rule.get("Assertions").items()) {
            final Conditions.Truth truth = conditions.of(assertion.get("Assert"));
            // What is deployed asks for its own values, so this concerns others, as the CDK's does.
            if (!applies.isKnown() || !truth.isKnown()) {
                omissions.add(
                        new Omission(
                                assertion.position(),
                                subject,
                                "it is about a parameter that has no value",
                                false));
            } else if (!truth.holds()) {
                omissions.add(
                        Omission.stopping(
                                assertion.position(),
                                subject,
                                "the parameters break this rule"
                                        + (assertion.has("AssertDescription")
                                                ? " ("
                                                        + assertion.get("AssertDescription").text()
                                                        + ")"
                                                : "")));
            }
        }
    }
}
