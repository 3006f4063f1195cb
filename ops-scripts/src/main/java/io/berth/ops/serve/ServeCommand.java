package io.berth.ops.serve;

import io.berth.config.ConfigurationException;
import io.berth.config.LocalUsers;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.front.FrontEndSettings;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.command.PoolChange;
import io.berth.ops.install.HostAddress;
import io.berth.ops.local.ServedDirectory;
import io.berth.ops.pools.PoolFile;
import io.berth.ops.setup.SetUpCommand;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth serve}. */
@Command(
        name = "serve",
        description = {
            "Balances requests over the pool in a file, as one process in the foreground.",
            "SIGHUP applies the file again. SIGTERM and Ctrl-C let the open requests finish. Other commands reach it with the same --dir."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  berth serve llm.yaml",
            "  berth serve llm.yaml --listen 0.0.0.0:8080 --dir /var/lib/llm"
        })
public final class ServeCommand extends WritingCommand {
    private static final Pattern ANY_HOST =
            Pattern.compile("(|\\*|0\\.0\\.0\\.0|\\[::])(|:\\d+)(?<=.)");

    @Parameters(index = "0", paramLabel = "FILE", description = "The pool's file, in YAML or JSON.")
    private Path path;

    @Option(
            names = "--listen",
            paramLabel = "[HOST:]PORT",
            defaultValue = "127.0.0.1:9000",
            description =
                    "Where the pool is served. On loopback it serves only you and root; 0.0.0.0 opens it to the network (default: ${DEFAULT-VALUE}).")
    private String listen;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".berth",
            description = "Directory for settings, keys and data (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description =
                    "This host's address, at which other hosts may join over TLS (default: as at the last start, otherwise none).")
    private String address;

    @Override
    public void run() {
        final HostAddress listener = listener();
        final String host = address == null ? null : ownHost();
        final PoolFile file = PoolChange.read(path);
        final ServedDirectory home = new ServedDirectory(directory);
        final CompletableFuture<ServedFile> applied = new CompletableFuture<>();
        // Before the process ID is published, because SIGHUP would otherwise end the process.
        Hangup.onSignal(() -> applied.thenAccept(ServedFile::reload), output::tell);
        try (FileChannel lock = home.lock()) {
            home.requirePool(file.spec().title());
            home.layOut(listener, host, file.spec().tenant() + '/' + file.spec().site());
            home.assignHosts(file.spec().tenant(), file.spec().hosts());
            if (!home.hasAddress()) {
                keepOutOtherUsers(home, listener);
            }
            new ServedProcess(
                            home,
                            new ServedFile(home, file, output),
                            output,
                            applied,
                            () -> lock.truncate(0))
                    .runAndExit();
        } catch (final IOException ex) {
            throw new UserError("cannot use " + directory + ": " + Errors.reason(ex), ex);
        } catch (final IllegalArgumentException | ConfigurationException | NodeStartException ex) {
            throw new UserError(Errors.reason(ex), ex);
        }
    }

    /** Without TLS, only the kernel can keep other users from the node's ports. */
    private static void keepOutOtherUsers(final ServedDirectory home, final HostAddress listener) {
        if (listener.isLoopback()) {
            System.getProperties().putIfAbsent(LocalUsers.PROPERTY, "");
        } else {
            LocalUsers.restrictEmbedded(NodeConfiguration.load(home.nodeFile()).self().ingress());
        }
    }

    private HostAddress listener() {
        final String text = listen.strip().replaceFirst("^(?=\\d+$)", "127.0.0.1:");
        final Matcher any = ANY_HOST.matcher(text);
        if (any.matches()) {
            final HostAddress port =
                    HostAddress.read(
                            "--listen", "localhost" + any.group(2), FrontEndSettings.DEFAULT_PORT);
            return new HostAddress(any.group(1).equals("[::]") ? "[::]" : "0.0.0.0", port.port());
        }
        return HostAddress.parse("--listen", text, FrontEndSettings.DEFAULT_PORT);
    }

    private String ownHost() {
        final HostAddress own = HostAddress.parse("--address", address, SetUpCommand.NODE_PORT);
        Checks.check(own.port() == SetUpCommand.NODE_PORT, "--address takes no port");
        Checks.check(own.isHere(), "--address: this host does not have the address " + own.host());
        return own.host();
    }
}
