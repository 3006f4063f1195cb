package io.berth.front.control;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.manifest.FunctionSetting;
import io.berth.wire.Qualifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Handles the fields of a function that Berth does not implement. One that a function can do
 * without is stored, so that deployment tools read it back, and causes a warning. The others are
 * refused.
 */
final class UnusedSettings {
    private static final String VPC = "VpcConfig";
    private static final String NO_SNAP_START =
            "SnapStart has no effect: use provisioned concurrency to avoid cold starts";
    private static final String ROLE =
            "arn:(aws[a-zA-Z-]*)?:iam::\\d{12}:role/?[a-zA-Z_0-9+=,.@\\-_/]+";
    private static final String[] REFUSED = {
        "KMSKeyArn",
        "FileSystemConfigs",
        "CodeSigningConfigArn",
        "CapacityProviderConfig",
        "DurableConfig",
        "PublishTo"
    };

    /** The other fields of CreateFunction, UpdateFunctionConfiguration and UpdateFunctionCode. */
    private static final Set<String> KNOWN =
            Set.of(
                    "Architectures",
                    "Code",
                    "DryRun",
                    "Environment",
                    "EphemeralStorage",
                    "FunctionName",
                    "Handler",
                    "ImageConfig",
                    "ImageUri",
                    "Layers",
                    "LoggingConfig",
                    "MemorySize",
                    "PackageType",
                    "Publish",
                    "RevisionId",
                    "Role",
                    "Runtime",
                    "SnapStart",
                    "Tags",
                    "Timeout",
                    "TracingConfig",
                    VPC);

    private UnusedSettings() {}

    /** Copies the settings that the request contains to {@code kept}. */
    static void take(final Input input, final ObjectNode kept, final Warnings warnings) {
        input.refuse(REFUSED);
        if (input.has("Role")) {
            kept.put("Role", input.text("Role", 2_048, ROLE));
            warnings.addRoutine(
                    "Role has no effect: put credentials for other services in the environment");
        }
        final String tracing =
                input.object("TracingConfig").choice("Mode", "Active", "PassThrough");
        if (tracing != null) {
            kept.putObject("TracingConfig").put("Mode", tracing);
        }
        if ("Active".equals(tracing)) {
            warnings.add(
                    "TracingConfig has no effect: calls have a trace ID, but nothing is sent to X-Ray");
        }
        takeSnapStart(input, kept, warnings);
        takeVpc(input, kept, warnings);
        final List<String> unknown =
                input.json()
                        .propertyStream()
                        .map(Map.Entry::getKey)
                        .filter(field -> !KNOWN.contains(field) && input.isSet(field))
                        .filter(
                                field ->
                                        Stream.of(FunctionSetting.values())
                                                .noneMatch(one -> one.path.matchesProperty(field)))
                        .toList();
        if (!unknown.isEmpty()) {
            warnings.add("these parameters have no effect: " + String.join(", ", unknown));
        }
    }

    /**
     * Warns, and returns true, if this is a published version, of which Lambda takes a snapshot.
     */
    static boolean warnOfVersion(final ObjectNode configuration, final Warnings warnings) {
        final boolean wantsSnapshot =
                configuration.at("/SnapStart/ApplyOn").asText().equals("PublishedVersions")
                        && !configuration.path("Version").asText().equals(Qualifier.LATEST);
        if (wantsSnapshot) {
            warnings.add(NO_SNAP_START);
        }
        return wantsSnapshot;
    }

    private static void takeSnapStart(
            final Input input, final ObjectNode kept, final Warnings warnings) {
        if (input.isSet("SnapStart")) {
            final String applyOn = input.object("SnapStart").require("ApplyOn").text("ApplyOn", 64);
            Input.oneOf(applyOn, "snapStart.applyOn", "PublishedVersions", "None");
            kept.putObject("SnapStart").put("ApplyOn", applyOn).put("OptimizationStatus", "Off");
            warnings.addRoutine(NO_SNAP_START);
        } else if (input.has("SnapStart")) {
            kept.remove("SnapStart");
        }
    }

    private static void takeVpc(final Input input, final ObjectNode kept, final Warnings warnings) {
        if (!input.isSet(VPC) && !(input.has(VPC) && kept.has(VPC))) {
            return;
        }
        final Input given = input.object(VPC);
        final ObjectNode vpc = kept.putObject(VPC);
        given.list("SubnetIds", 16).forEach(vpc.putArray("SubnetIds")::add);
        given.list("SecurityGroupIds", 5).forEach(vpc.putArray("SecurityGroupIds")::add);
        vpc.put("VpcId", "")
                .put("Ipv6AllowedForDualStack", given.isTrue("Ipv6AllowedForDualStack"));
        if (input.isSet(VPC)) {
            warnings.add("VpcConfig has no effect: the function uses the network of its worker");
        }
    }
}
