package io.berth.proof.soak;

import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.proof.load.FunctionMix;
import io.berth.proof.load.RateShape;
import io.berth.worker.sandbox.SyntheticPayload;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code berth soak} that define the load. */
final class SoakLoadOptions {
    private static final int MAX_FUNCTIONS = 100_000;
    private static final int MAX_TENANTS = 1_000;
    private static final int MAX_PAYLOAD = 65_536;
    private static final double HIGHEST_EXPONENT = 5;
    private static final double HIGHEST_FACTOR = 100;

    @Option(
            names = "--rate",
            paramLabel = "N",
            required = true,
            description = "Invocations per second, at least 0.001.")
    double rate;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            required = true,
            converter = DurationConverter.OfLength.class,
            description =
                    "Time to measure, such as 90s, 30m or 12h, up to 168h. A plain number means"
                            + " seconds.")
    Duration length;

    @Option(
            names = "--warm-up",
            paramLabel = "DURATION",
            defaultValue = "5",
            converter = DurationConverter.OfLength.class,
            description =
                    "Unmeasured time at the initial rate; a plain number means seconds (default:"
                            + " ${DEFAULT-VALUE}).")
    Duration warmUp;

    @Option(
            names = "--ramp",
            paramLabel = "FROM:DURATION",
            description =
                    "Change the rate linearly from FROM to --rate over DURATION, such as 100:5m.")
    private String ramp;

    @Option(
            names = "--bursts",
            paramLabel = "FACTOR:LENGTH:PERIOD",
            description =
                    "Multiply the rate by FACTOR in the last LENGTH of every PERIOD, such as"
                            + " 3:10s:2m.")
    private String bursts;

    @Option(
            names = "--functions",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "Number of temporary functions, up to 100000, called round-robin unless --zipf"
                            + " is given (default: ${DEFAULT-VALUE}).")
    private int functions;

    @Option(
            names = "--zipf",
            paramLabel = "S",
            description = "Call the function of rank r in proportion to 1/r^S, where 0 < S <= 5.")
    private Double zipf;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Random seed (default: a new seed, which is printed).")
    Long seed;

    @Option(
            names = "--tenants",
            paramLabel = "N",
            defaultValue = "1",
            description = "Tenants that share the functions (default: ${DEFAULT-VALUE}).")
    int tenants;

    @Option(
            names = "--cold-ratio",
            paramLabel = "R",
            defaultValue = "0",
            description = {
                "Share of cold calls, 0 to 0.5. They go to extra functions, each called only after"
                        + " its sandbox has expired (default: ${DEFAULT-VALUE})."
            })
    private double coldRatio;

    @Option(
            names = "--payload-bytes",
            paramLabel = "N",
            defaultValue = "8",
            description = {
                "Payload size: 8, or 24 to 65536 to have the payload echoed and verified (default:"
                        + " ${DEFAULT-VALUE})."
            })
    int payloadBytes;

    @Option(
            names = "--run-time",
            paramLabel = "DURATION",
            defaultValue = "1ms",
            description = "How long each invocation runs (default: ${DEFAULT-VALUE}).")
    private Duration runTime;

    /** Validates the options, and picks a random seed if none was given. */
    void check() {
        Checks.check(rate >= 0.001 && rate <= 1_000_000, "--rate is 0.001 to 1000000");
        Checks.check(
                length.compareTo(Duration.ofSeconds(1)) >= 0, "--duration is 1 second to 168h");
        Checks.check(warmUp.compareTo(Duration.ofHours(1)) <= 0, "--warm-up is 0 to 1h");
        Checks.range("--functions", functions, 1, MAX_FUNCTIONS);
        Checks.range("--tenants", tenants, 1, MAX_TENANTS);
        Checks.check(
                zipf == null || zipf > 0 && zipf <= HIGHEST_EXPONENT,
                "--zipf must be above 0 and at most 5");
        Checks.check(coldRatio >= 0 && coldRatio <= 0.5, "--cold-ratio is 0 to 0.5");
        Checks.check(
                payloadBytes == Long.BYTES
                        || payloadBytes >= SyntheticPayload.MIN_ECHO_LENGTH
                                && payloadBytes <= MAX_PAYLOAD,
                "--payload-bytes is 8, or 24 to 65536");
        if (seed == null) {
            seed = (long) ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        }
    }

    /** {@code isDeployed} is whether all calls go to one function that exists already. */
    SoakSchedule schedule(final boolean isDeployed) {
        final RateShape shape =
                Checks.valid(() -> new RateShape(rate, warmUp, length, ramp(), bursts()));
        final int cold = SoakTool.coldFunctions(shape.peakRate(), coldRatio);
        Checks.check(
                functions + cold <= MAX_FUNCTIONS,
                "--cold-ratio at this rate needs "
                        + cold
                        + " functions in addition to --functions, which exceeds the total"
                        + " limit of 100000");
        final FunctionMix mix =
                zipf == null
                        ? FunctionMix.inTurn(isDeployed ? 1 : functions)
                        : FunctionMix.zipf(functions, zipf, seed);
        return new SoakSchedule(
                shape,
                cold == 0 ? mix : mix.withCold(coldRatio, cold),
                isDeployed ? 0 : runTime.toNanos());
    }

    private RateShape.Ramp ramp() {
        if (ramp == null) {
            return null;
        }
        final String[] parts = parts("--ramp", ramp, 2, "FROM:DURATION, as 100:5m");
        final RateShape.Ramp growth =
                new RateShape.Ramp((int) number("--ramp", parts[0]), duration("--ramp", parts[1]));
        Checks.check(growth.length().compareTo(length) <= 0, "--ramp is longer than --duration");
        return growth;
    }

    private RateShape.Bursts bursts() {
        if (bursts == null) {
            return null;
        }
        final String[] parts = parts("--bursts", bursts, 3, "FACTOR:LENGTH:PERIOD, as 3:10s:2m");
        final double factor = number("--bursts", parts[0]);
        Checks.check(
                factor > 0 && factor <= HIGHEST_FACTOR,
                "--bursts: the factor must be above 0 and at most 100");
        return new RateShape.Bursts(
                factor, duration("--bursts", parts[1]), duration("--bursts", parts[2]));
    }

    private static String[] parts(
            final String option, final String text, final int count, final String form) {
        final String[] parts = text.split(":", -1);
        Checks.check(parts.length == count, option + ": '" + text + "' is not " + form);
        return parts;
    }

    private static double number(final String option, final String text) {
        Checks.check(
                text.matches("\\d{1,7}(\\.\\d{1,3})?"),
                option + ": '" + text + "' is not a number");
        return Double.parseDouble(text);
    }

    private static Duration duration(final String option, final String text) {
        try {
            return new DurationConverter().convert(text);
        } catch (final TypeConversionException ex) {
            throw new io.berth.errors.UserError(option + ": " + ex.getMessage(), ex);
        }
    }
}
