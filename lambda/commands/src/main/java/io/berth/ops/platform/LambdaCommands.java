package io.berth.ops.platform;

import io.berth.events.member.EventStoreSettings;
import io.berth.image.RegistrySettings;
import io.berth.ops.apps.AppsCommand;
import io.berth.ops.apps.DeployCommand;
import io.berth.ops.command.ClusterStartCommand;
import io.berth.ops.command.CodeReports;
import io.berth.ops.command.FunctionCode;
import io.berth.ops.command.InvokeCommand;
import io.berth.ops.command.Platform;
import io.berth.ops.doctor.Finding;
import io.berth.ops.doctor.WorkerChecks;
import io.berth.ops.events.AsyncOptions;
import io.berth.ops.events.BrokersCommand;
import io.berth.ops.events.EventStoreChecks;
import io.berth.ops.events.EventsCommand;
import io.berth.ops.events.MappingsCommand;
import io.berth.ops.events.SchedulesCommand;
import io.berth.ops.events.UsageCommand;
import io.berth.ops.functions.ManifestReports;
import io.berth.ops.functions.RolloutCommand;
import io.berth.ops.functions.RunCommand;
import io.berth.ops.functions.StoredCode;
import io.berth.ops.layers.LayersCommand;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.logs.LogsCommand;
import io.berth.ops.runtimes.BuildGuestCommand;
import io.berth.ops.runtimes.RuntimesCommand;
import io.berth.ops.runtimes.SandboxChecks;
import io.berth.ops.secrets.SecretsCommand;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The platform's commands, and its options and checks for those of the balancer. */
public final class LambdaCommands implements Platform {
    @Override
    public boolean exists() {
        return true;
    }

    @Override
    public List<Class<?>> commandsOf(final String parent) {
        return switch (parent) {
            case "berth" ->
                    List.of(
                            RunCommand.class,
                            DeployCommand.class,
                            AppsCommand.class,
                            LayersCommand.class,
                            RuntimesCommand.class,
                            SecretsCommand.class,
                            EventsCommand.class,
                            SchedulesCommand.class,
                            MappingsCommand.class,
                            BrokersCommand.class,
                            LogsCommand.class,
                            UsageCommand.class);
            case "functions" -> List.of(RolloutCommand.class);
            case "worker" -> List.of(BuildGuestCommand.class);
            default -> List.of();
        };
    }

    @Override
    public FunctionCode functionCode() {
        return new StoredCode();
    }

    @Override
    public CodeReports codeReports() {
        return new ManifestReports();
    }

    @Override
    public InvokeCommand.Async async() {
        return new AsyncOptions();
    }

    @Override
    public ClusterStartCommand.MoreOptions startOptions() {
        return new RegistryOptions();
    }

    @Override
    public WorkerChecks.Sandboxes sandboxChecks() {
        return new SandboxChecks();
    }

    @Override
    public List<Finding> examineMember(final Path settings) {
        final EventStoreSettings loaded = EventStoreSettings.load(settings, line -> {});
        return EventStoreChecks.of(loaded.member(), loaded.node());
    }

    /** The options of {@code berth cluster start} for the registries of images. */
    private static final class RegistryOptions extends ClusterStartCommand.MoreOptions {
        @Option(
                names = "--registry",
                paramLabel = "HOST[:PORT][/PREFIX]",
                description =
                        "A registry from which the front end may pull images, or 'none'; repeatable (default: as at the last start, otherwise none).")
        private List<String> registries;

        @Option(
                names = "--registry-origin",
                paramLabel = "URL",
                description =
                        "Another host from which such a registry's tokens or layers may be fetched; repeatable.")
        private List<String> registryOrigins;

        @Override
        public void applyTo(final LocalClusterContext context) {
            if (registries != null) {
                RegistrySettings.rules("--registry", ClusterStartCommand.listOf(registries));
                context.frontEndProperty(
                        RegistrySettings.REGISTRIES, ClusterStartCommand.listOf(registries));
            }
            if (registryOrigins != null) {
                RegistrySettings.origins(
                        "--registry-origin", ClusterStartCommand.listOf(registryOrigins));
                context.frontEndProperty(
                        RegistrySettings.ORIGINS, ClusterStartCommand.listOf(registryOrigins));
            }
        }
    }
}
