package io.berth.templates;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.aws.Arn;
import io.berth.document.Position;
import io.berth.events.InvokeConfig;
import io.berth.manifest.FunctionSetting;
import io.berth.packaging.ImageConfig;
import io.berth.routes.Cors;
import io.berth.routes.HostNames;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A function that the template defines, with Lambda's or the framework's defaults filled in.
 *
 * @param id its name in the template.
 * @param runtime Lambda's name of the runtime, such as {@code python3.12}.
 * @param layers each the name of a {@link LayerSpec}, or {@code NAME:VERSION} of a layer that
 *     exists in the cluster.
 * @param reservedConcurrency null if none is reserved.
 * @param invokeConfigs the settings for asynchronous calls of the function or its aliases.
 * @param deadLetterTarget the ARN of a queue for failed events, or empty.
 * @param region the application's region. Null means the default.
 * @param imageConfig null unless the function has an image. Its runtime is then {@code image}.
 * @param isolatesTenantIds whether it is in Lambda's tenant isolation mode.
 * @param isRetained whether it stays in the cluster when its application no longer has it.
 * @param retainsVersions whether deployments keep all its published versions.
 */
public record FunctionSpec(
        Position position,
        String id,
        String name,
        String description,
        String runtime,
        String handler,
        CodeSpec code,
        int memoryMb,
        int timeoutS,
        int storageMb,
        Map<String, String> environment,
        List<String> layers,
        Integer reservedConcurrency,
        Logging logging,
        boolean allowsRecursion,
        Map<String, String> tags,
        List<Alias> aliases,
        List<Url> urls,
        List<InvokeConfig> invokeConfigs,
        String deadLetterTarget,
        String region,
        ImageConfig imageConfig,
        boolean isolatesTenantIds,
        boolean isRetained,
        boolean retainsVersions) {
    public FunctionSpec {
        region = region == null ? Arn.DEFAULT_REGION : region;
    }

    /** Lambda's {@code LoggingConfig}. A field is empty if the template does not set it. */
    public record Logging(String format, String applicationLevel, String systemLevel) {
        public static final Logging DEFAULT = new Logging("", "", "");
    }

    /**
     * An alias that follows the deployed code.
     *
     * @param publishes whether it points at a published version rather than at {@code $LATEST}.
     * @param shift null if all traffic moves at once. A stored release has none.
     * @param version identifies its {@code AWS::Lambda::Version}, or is null. On AWS, the alias
     *     keeps its code for as long as this stays the same.
     */
    public record Alias(
            String name,
            boolean publishes,
            int provisionedConcurrency,
            TrafficShift shift,
            String version) {}

    /**
     * A function URL.
     *
     * @param alias null for the URL of the function itself.
     * @param cors null if the function handles CORS itself.
     * @param id see {@link Addresses#idOfUrl}.
     */
    public record Url(
            String alias,
            boolean isPublic,
            boolean isStreamed,
            Cors cors,
            @JsonInclude(JsonInclude.Include.NON_NULL) String id) {
        /** Returns the first label of a URL's host. */
        public static String labelOf(final String function, final String alias, final String id) {
            return id == null
                    ? HostNames.labelOfFunction(function, alias)
                    : HostNames.labelOfUrl(function, alias, id);
        }
    }

    /** Returns the value of each setting that templates can express. */
    public Map<FunctionSetting, String> settings() {
        final Map<FunctionSetting, String> settings = new EnumMap<>(FunctionSetting.class);
        settings.put(FunctionSetting.DESCRIPTION, description);
        settings.put(FunctionSetting.DEAD_LETTER_QUEUE, deadLetterTarget);
        settings.put(
                FunctionSetting.TENANT_ISOLATION,
                isolatesTenantIds ? FunctionSetting.PER_TENANT : "");
        return settings;
    }

    public boolean isImage() {
        return imageConfig != null;
    }

    FunctionSpec withCode(final CodeSpec other) {
        return new FunctionSpec(
                position,
                id,
                name,
                description,
                runtime,
                handler,
                other,
                memoryMb,
                timeoutS,
                storageMb,
                environment,
                layers,
                reservedConcurrency,
                logging,
                allowsRecursion,
                tags,
                aliases,
                urls,
                invokeConfigs,
                deadLetterTarget,
                region,
                imageConfig,
                isolatesTenantIds,
                isRetained,
                retainsVersions);
    }
}
