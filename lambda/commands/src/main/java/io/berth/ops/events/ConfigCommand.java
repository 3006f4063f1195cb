package io.berth.ops.events;

import io.berth.events.InvokeConfig;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "config",
        description = {
            "Shows or changes the retries, maximum age and destinations of a function's events.",
            "Each version and alias has its own configuration. Omitted settings keep their values."
        })
final class ConfigCommand extends TenantCommand {
    @Parameters(paramLabel = "NAME", description = "The function, as [TENANT/]NAME[:QUALIFIER].")
    private String function;

    @Option(
            names = "--retries",
            paramLabel = "N",
            description = "Retries after a failed run, 0 to 2 (initially 2).")
    private Integer retries;

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            converter = DurationConverter.OfDeadline.class,
            description = "How long a due event may wait, 1m to 6h (initially 6h).")
    private Duration maxAge;

    @Option(
            names = "--on-success",
            paramLabel = "NAME",
            description =
                    "The same tenant's function, or a queue's ARN, that gets a record of each success; '' for none.")
    private String onSuccess;

    @Option(
            names = "--on-failure",
            paramLabel = "NAME",
            description =
                    "The same tenant's function, or a queue's ARN, that gets a record of each failed event; '' for none.")
    private String onFailure;

    @Option(
            names = "--reset",
            description = "Delete the configuration, so that the defaults apply.")
    private boolean reset;

    @Override
    Map<String, ?> ask() {
        final boolean isChange =
                retries != null || maxAge != null || onSuccess != null || onFailure != null;
        Checks.check(!reset || !isChange, "--reset takes no other settings");
        Checks.range("--retries", retries, 0, RetryPolicy.MAX_RETRIES);
        final Target target = target(function);
        if (reset) {
            final Outcome outcome = storeToChange().deleteConfig(target);
            EventSettings.require(outcome == Outcome.NOT_FOUND ? Outcome.OK : outcome, "");
        }
        final Optional<InvokeConfig> stored =
                store().configs(target.tenant(), target.function()).stream()
                        .filter(config -> config.target().qualifier().equals(target.qualifier()))
                        .findFirst();
        final InvokeConfig wanted =
                changed(stored.orElse(new InvokeConfig(target, RetryPolicy.DEFAULT, "", "", 0)));
        if (isChange) {
            final String names =
                    Stream.of(target.qualifiedName(), wanted.onSuccess(), wanted.onFailure())
                            .filter(name -> !name.isEmpty())
                            .collect(Collectors.joining(" or "));
            EventSettings.require(
                    storeToChange().putConfig(wanted),
                    "function "
                            + names
                            + " does not exist in tenant "
                            + target.tenant()
                            + "; see 'berth functions list'");
        }
        final Map<String, Object> report = EventReports.of(wanted);
        report.put("configured", isChange || stored.isPresent());
        return show(report);
    }

    private InvokeConfig changed(final InvokeConfig stored) {
        return new InvokeConfig(
                stored.target(),
                new RetryPolicy(
                        retries == null ? stored.retries().maxRetries() : retries,
                        maxAge == null ? stored.retries().maxAgeS() : (int) maxAge.toSeconds()),
                onSuccess == null ? stored.onSuccess() : onSuccess,
                onFailure == null ? stored.onFailure() : onFailure,
                System.currentTimeMillis());
    }
}
