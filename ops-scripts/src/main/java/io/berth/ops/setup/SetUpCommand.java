package io.berth.ops.setup;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.config.ResponsePorts;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.metrics.HttpAddress;
import io.berth.node.member.NodeStartException;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.network.PortTable;
import io.berth.ops.network.PortTable.Opening;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.worker.WorkerStartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The base class of the commands that set up a host, such as {@code node init}. */
public abstract class SetUpCommand extends WritingCommand {
    public static final int NODE_PORT = 20_110;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "The settings file to write (default: node.properties, worker.properties, front-end.properties or "
                            + "events.properties in /etc/berth).")
    protected Path config;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Data directory (default: node, worker, front-end or events in /var/lib/berth).")
    protected Path data;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description =
                    "Address for /metrics, /live and /ready, and for a front end's API (default: the host's address, with port"
                            + " 20111 for a node, 20151 for the event store, 9000 for a front end and 20210 for a worker).")
    public String http;

    @Option(
            names = "--update",
            description =
                    "Overwrite values that differ in an existing settings file, and keep all others.")
    protected boolean update;

    private final String kind;

    public SetUpCommand(final String kind) {
        this.kind = kind;
    }

    /** Sets the values, writes the settings file and prints the next steps. */
    protected abstract void setUp(HostSettings settings) throws IOException;

    @Override
    public final void run() {
        try {
            final HostSettings settings = new HostSettings(file());
            if (settings.isNew()) {
                followCluster(settings);
            }
            setUp(settings);
        } catch (final AccessDeniedException ex) {
            throw new UserError(
                    "no permission for "
                            + ex.getFile()
                            + ": run this as root, or give --config and --data",
                    ex);
        } catch (final FileAlreadyExistsException ex) {
            throw new UserError(ex.getFile() + " is not a directory", ex);
        } catch (final IOException
                | IllegalArgumentException
                | ConfigurationException
                | NodeStartException
                | WorkerStartException ex) {
            throw new UserError(Errors.reason(ex), ex);
        }
    }

    /** A new service of a cluster that requires links could reach nobody without them. */
    protected void followCluster(final HostSettings settings) {
        final Path authority = file().resolveSibling(TlsSettings.CA_FILE);
        if (Files.exists(authority) && LinkSettings.ofAuthority(authority).isRequired()) {
            settings.set(TlsSettings.KEY, "required", null);
            settings.set(LinkSettings.KEY, "required", null);
        }
    }

    public static ServiceUser serviceUser(final Output output) throws IOException {
        return ServiceUser.ofThisHost(line -> output.tell("warning: " + line));
    }

    protected Path file() {
        return config == null ? usualFile() : config.toAbsolutePath().normalize();
    }

    private Path usualFile() {
        return ServiceUser.SETTINGS.resolve(kind + ".properties");
    }

    /** Sets the key to a path inside the data directory, and returns the resulting path. */
    protected final Path directory(
            final HostSettings settings, final String key, final String name) {
        return Path.of(
                settings.set(
                        key,
                        data == null ? null : data.toAbsolutePath().normalize().resolve(name),
                        Path.of("/var/lib/berth", kind, name)));
    }

    /**
     * Sets the HTTP address. Without --http, a stored address that had the process's host moves to
     * the new host. Its port moves too if it was the default.
     *
     * @param former the default HTTP address under the stored settings, or null.
     */
    protected String httpAddress(
            final HostSettings settings, final HostAddress former, final HostAddress now) {
        final String stored = settings.stored(HttpAddress.KEY);
        String wanted = http;
        if (wanted == null
                && former != null
                && stored != null
                && stored.startsWith(former.host() + ':')) {
            wanted =
                    stored.equals(former.toString())
                            ? now.toString()
                            : now.host() + stored.substring(former.host().length());
        }
        return settings.set(HttpAddress.KEY, wanted, now);
    }

    /** Returns the address in a stored setting, or null if there is none that can be read. */
    protected static HostAddress storedAddress(final String text, final int defaultPort) {
        try {
            return text == null ? null : HostAddress.read("", text, defaultPort);
        } catch (final UserError malformed) {
            return null;
        }
    }

    /** Throws if stored values would change without --update. Call it before creating files. */
    protected final void checkChanges(final HostSettings settings) {
        Checks.check(
                update || settings.changes().isEmpty(),
                file()
                        + " has different values; --update sets "
                        + String.join(", ", settings.changes()));
    }

    protected final void write(final HostSettings settings, final Consumer<Path> check)
            throws IOException {
        settings.write(check);
        settings.changes().forEach(change -> out.println("changed: " + change));
        out.println("settings: " + file());
    }

    protected final void printFirewall(final String httpAddress, final Opening... own) {
        final List<Opening> all = new ArrayList<>(List.of(own));
        if (!httpAddress.isEmpty()) {
            all.add(
                    new Opening(
                            "TCP",
                            httpAddress.replaceAll(".*:|/", ""),
                            "monitoring",
                            "/metrics, /live, /ready; names tenants only for a token"));
        }
        final LinkSettings links = TlsSettings.read(ProcessProperties.load(file())).links();
        PortTable.print(out, all.stream().filter(row -> row.isNeededWith(links)).toList());
    }

    /** Returns the opening for the links of a process with this first port. */
    protected static Opening linksAt(final int firstPort, final String from) {
        return new Opening(
                "TCP", "" + (firstPort + LinkSettings.PORT_OFFSET), from, PortTable.LINKS);
    }

    /**
     * Returns the UDP ports on which the process receives responses. Call it once the settings are
     * written.
     */
    protected final String responsePorts() {
        final ResponsePorts ports = ResponsePorts.read(ProcessProperties.load(file()));
        return ports.isEphemeral() ? ephemeralPorts() : ports.toString();
    }

    /** Returns the kernel's range of ephemeral ports. */
    public static String ephemeralPorts() {
        try (BufferedReader range =
                Files.newBufferedReader(Path.of("/proc/sys/net/ipv4/ip_local_port_range"))) {
            return range.readLine().strip().replaceAll("\\s+", "-");
        } catch (final IOException ex) {
            return "ephemeral";
        }
    }

    protected static String hosts(final List<HostAddress> nodes) {
        return nodes.stream().map(HostAddress::host).distinct().collect(Collectors.joining(","));
    }

    protected final void printStart(final HostSettings settings) {
        out.printf(
                "%n%s%n",
                settings.changes().isEmpty()
                        ? "Start it:"
                        : "Restart it if it is running. Otherwise start it:");
        final boolean isUsual = config == null && file().equals(usualFile());
        if (isUsual) {
            out.printf("  systemctl enable --now berth-%s%nor, without systemd:%n", kind);
        }
        out.println(
                "  berth-service --keep-running " + kind + (isUsual ? "" : " " + quoted(file())));
    }

    /** Quotes the text as one shell word. */
    public static String quoted(final Object word) {
        final String text = word.toString();
        return text.matches("[\\w./:,=-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
