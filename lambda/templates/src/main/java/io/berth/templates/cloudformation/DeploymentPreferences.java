package io.berth.templates.cloudformation;

import io.berth.templates.TrafficShift;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads SAM's {@code DeploymentPreference}. It asks for no value, since any may be for AWS. */
final class DeploymentPreferences {
    static final String KEY = "DeploymentPreference";

    private static final String PREFIX = "(?i)(?:CodeDeployDefault\\.Lambda)?";
    private static final Pattern GRADUAL =
            Pattern.compile(
                    PREFIX + "(Canary|Linear)([1-9]\\d?)Percent(?:Every)?([1-9]\\d{0,2})Minutes?");

    private DeploymentPreferences() {}

    /** Accepts a preference that is turned off, and returns whether there is any other. */
    static boolean isEnabled(final Property preference) {
        if (preference.isMap() && textOf(preference.get("Enabled")).equalsIgnoreCase("false")) {
            preference.accept();
            return false;
        }
        return preference.isPresent();
    }

    /** Returns null if all traffic moves at once. */
    static TrafficShift read(final Property preference) {
        if (!isEnabled(preference)) {
            return null;
        }
        if (!preference.isMap()) {
            preference.refuse("it is not written out, so all traffic moves at once");
            return null;
        }
        for (final Property part :
                preference.entries().stream().filter(Property::isPresent).toList()) {
            switch (part.key()) {
                case "Type", "Enabled" -> part.accept();
                case "Hooks" ->
                        part.refuse(
                                "Berth calls no PreTraffic or PostTraffic hook, so these tests cannot stop a release");
                case "Alarms" ->
                        part.refuse(
                                "Berth watches no alarms, and a rollout compares only the errors and latency of both versions");
                case "Role", "TriggerConfigurations", "PassthroughCondition" ->
                        part.leaveOut("Berth's rollouts do not use CodeDeploy", false);
                default -> part.refuse("Berth does not support this setting here");
            }
        }
        return shiftOf(preference.get("Type"));
    }

    private static TrafficShift shiftOf(final Property type) {
        final Matcher name = GRADUAL.matcher(textOf(type));
        if (!name.matches()) {
            if (!textOf(type).matches(PREFIX + "AllAtOnce")) {
                type.refuse(
                        "all traffic moves at once: for a rollout, give a type such as Canary10Percent5Minutes or Linear10PercentEvery1Minute");
            }
            return null;
        }
        final int percent = Integer.parseInt(name.group(2));
        return new TrafficShift(
                name.group(1).equalsIgnoreCase("Canary")
                        ? List.of(percent)
                        : IntStream.iterate(percent, share -> share < 100, share -> share + percent)
                                .boxed()
                                .toList(),
                Duration.ofMinutes(Integer.parseInt(name.group(3))));
    }

    private static String textOf(final Property property) {
        final Value value = property.peek();
        return value.isKnown() && value.node().isScalar() ? value.node().text().strip() : "";
    }
}
