package io.berth.ops;

import io.berth.config.ConfigurationException;
import io.berth.config.JdkAccess;
import io.berth.config.SpawnHelper;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.access.AccessKeysCommand;
import io.berth.ops.access.CertificatesCommand;
import io.berth.ops.access.DomainsCommand;
import io.berth.ops.backups.BackupsCommand;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.command.ApplyCommand;
import io.berth.ops.command.AuditCommand;
import io.berth.ops.command.ClusterCommand;
import io.berth.ops.command.CompletionCommand;
import io.berth.ops.command.DoctorCommand;
import io.berth.ops.command.ExplainCommand;
import io.berth.ops.command.ExportCommand;
import io.berth.ops.command.FrontEndCommand;
import io.berth.ops.command.FunctionsCommand;
import io.berth.ops.command.InvocationsCommand;
import io.berth.ops.command.InvokeCommand;
import io.berth.ops.command.KeysCommand;
import io.berth.ops.command.NodeCommand;
import io.berth.ops.command.PolicyCommand;
import io.berth.ops.command.ServersCommand;
import io.berth.ops.command.TeamsCommand;
import io.berth.ops.command.TenantsCommand;
import io.berth.ops.command.TopCommand;
import io.berth.ops.command.WorkerCommand;
import io.berth.ops.command.WorkersCommand;
import io.berth.ops.command.ZonesCommand;
import io.berth.ops.join.InitHostCommand;
import io.berth.ops.join.JoinHostCommand;
import io.berth.ops.join.LeaveHostCommand;
import io.berth.ops.join.TokenCommand;
import io.berth.ops.routes.RoutesCommand;
import io.berth.ops.serve.ServeCommand;
import io.berth.transport.DriverStartException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The {@code berth} command. Exits with 0 on success, 1 if a check or operation failed, and 2 if
 * the command line or a file is invalid.
 */
@Command(
        name = "berth",
        addMethodSubcommands = false,
        versionProvider = BerthCommand.Version.class,
        description =
                "Runs a replicated load balancer for your own servers and, with its Lambda platform, for AWS Lambda functions.",
        footer = "%nRun 'berth COMMAND --help' for a command's options and examples.")
@Subcommands({
    ClusterCommand.class,
    FunctionsCommand.class,
    RoutesCommand.class,
    ServersCommand.class,
    ServeCommand.class,
    ApplyCommand.class,
    ExportCommand.class,
    TeamsCommand.class,
    TenantsCommand.class,
    WorkersCommand.class,
    ZonesCommand.class,
    PolicyCommand.class,
    KeysCommand.class,
    AccessKeysCommand.class,
    DomainsCommand.class,
    CertificatesCommand.class,
    BackupsCommand.class,
    InvocationsCommand.class,
    InvokeCommand.class,
    AuditCommand.class,
    ExplainCommand.class,
    TopCommand.class,
    InitHostCommand.class,
    JoinHostCommand.class,
    LeaveHostCommand.class,
    TokenCommand.class,
    NodeCommand.class,
    WorkerCommand.class,
    FrontEndCommand.class,
    DoctorCommand.class,
    HelpCommand.class,
    CompletionCommand.class
})
public final class BerthCommand {
    /** All top-level commands in help order, including those that may not be installed. */
    static final List<String> ORDER = HelpPage.commands();

    private static final int FAILED = 1;
    private static final int WRONG_USE = 2;

    private BerthCommand() {}

    public static void main(final String[] args) {
        SpawnHelper.avoid();
        System.exit(execute(System.out, System.err, args));
    }

    /** Runs one command and returns its exit code. */
    public static int execute(final PrintStream out, final PrintStream err, final String... args) {
        try {
            JdkAccess.require();
            return commandLine(out, err, args).execute(args);
        } catch (final ConfigurationException ex) {
            err.println("berth: " + ex.getMessage());
            return WRONG_USE;
        } catch (final OutOfMemoryError ex) {
            err.printf(
                    "berth: the command ran out of its %d MB of memory; BERTH_JAVA_OPTS=-Xmx4g gives it 4 GB%n",
                    Runtime.getRuntime().maxMemory() >> 20);
            return FAILED;
        }
    }

    /** Builds the parser with all subcommands. */
    static CommandLine commandLine(final PrintStream out, final PrintStream err) {
        return commandLine(out, err, new String[0]);
    }

    /** Builds the parser with only the subcommands that {@code args} name, if they name any. */
    private static CommandLine commandLine(
            final PrintStream out, final PrintStream err, final String[] args) {
        return commandLine(out, err, args, CommandLine.defaultFactory());
    }

    static CommandLine commandLine(
            final PrintStream out,
            final PrintStream err,
            final String[] args,
            final CommandLine.IFactory objects) {
        final CommandLine commandLine =
                new CommandTree(new CommandTree.CommandFactory(new Output(out, err), objects), args)
                        .of(BerthCommand.class);
        return commandLine
                .registerConverter(Duration.class, new DurationConverter())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setHelpFactory(HelpPage::new)
                .setUsageHelpWidth(110)
                .setUsageHelpAutoWidth(false)
                .setAbbreviatedOptionsAllowed(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parsed -> run(parsed, err))
                .setParameterExceptionHandler(
                        (failure, words) -> wrongUse(failure, words, out, err))
                .setExecutionExceptionHandler((failure, command, parsed) -> failed(failure, err));
    }

    private static int run(final ParseResult parsed, final PrintStream err) {
        final int exitCode = new CommandLine.RunLast().execute(parsed);
        // After the help, which is longer than a screen.
        UsageErrors.unknownCommand(parsed).ifPresent(line -> err.println("berth: " + line));
        return exitCode;
    }

    private static int wrongUse(
            final ParameterException failure,
            final String[] args,
            final PrintStream out,
            final PrintStream err) {
        final Optional<String[]> other = UsageErrors.otherReading(failure, args);
        if (other.isPresent()) {
            return commandLine(out, err, other.get()).execute(other.get());
        }
        final CommandLine command = failure.getCommandLine();
        err.println("berth: " + UsageErrors.describe(failure));
        if (UsageErrors.missingPlatform(failure).isEmpty()) {
            err.println("Try '" + command.getCommandSpec().qualifiedName() + " --help'.");
        }
        return WRONG_USE;
    }

    private static int failed(final Exception failure, final PrintStream err) {
        if (failure instanceof UserError) {
            err.println("berth: " + Errors.reason(failure));
            return WRONG_USE;
        }
        if (failure instanceof Failure
                || failure instanceof DriverStartException
                || failure instanceof ConfigurationException) {
            err.println("berth: " + Errors.reason(failure));
            return FAILED;
        }
        err.println("berth: " + failure.getClass().getSimpleName() + ": " + Errors.reason(failure));
        for (final StackTraceElement element : failure.getStackTrace()) {
            if (element.getClassName().startsWith("io.berth")) {
                err.println("berth: at " + element + " (please report this)");
                break;
            }
        }
        return FAILED;
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            final String version = BerthCommand.class.getPackage().getImplementationVersion();
            return new String[] {
                "berth " + (version == null ? "(not from a distribution)" : version),
                "Java " + Runtime.version() + ", " + System.getProperty("java.home")
            };
        }
    }
}
