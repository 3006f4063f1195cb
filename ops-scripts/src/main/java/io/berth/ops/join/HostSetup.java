package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.AddressList;
import io.berth.config.IngressEndpoints;
import io.berth.config.RelaySetting;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.FrontEndSettings;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.front.tls.PublicPorts;
import io.berth.metrics.HttpAddress;
import io.berth.node.member.MemberEndpoints;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.RunsCommands;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.local.PropertiesFile;
import io.berth.registry.join.HostRole;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import io.berth.wire.Identity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the settings and keys of a host's roles with the single setup commands, and starts its
 * services.
 */
final class HostSetup {
    /** This finding of the doctor names the remedies itself. */
    private static final Pattern NO_ISOLATION =
            Pattern.compile("(?m)^fail +isolation +(.*); wanted: ");

    /** The front end to which a worker's functions send their requests for AWS. */
    private static final String FUNCTIONS_ENDPOINT = "berth.worker.endpoint.url";

    private final RunsCommands.Berth berth;
    private final boolean hasPlatform = EventStoreTools.INSTALLED.isPresent();
    private final Output output;
    private final Set<HostRole> roles;
    private final String address;
    private final LinkSettings links;

    /**
     * False if the host is set up with this mode. Its services may then differ, while an operator
     * changes them.
     */
    private final boolean isModeNew;

    private final List<HostService> services;
    private final Map<HostService, Map<String, String>> before = new EnumMap<>(HostService.class);

    HostSetup(
            final RunsCommands.Berth berth,
            final Output output,
            final Set<HostRole> roles,
            final String address,
            final LinkSettings links)
            throws IOException {
        this.berth = berth;
        this.output = output;
        this.roles = roles;
        this.address = address;
        this.links = links;
        services = HostService.of(roles);
        isModeNew =
                services.isEmpty()
                        || HostFiles.links().filter(own -> own.mode() == links.mode()).isEmpty();
        for (final HostService service : services) {
            before.put(service, PropertiesFile.read(service.file()));
        }
    }

    /** Creates the settings and keys, and checks the host as the services' user. */
    void prepare(
            final List<String> nodes,
            final String authority,
            final List<String> workerOptions,
            final boolean separate)
            throws IOException {
        if (roles.contains(HostRole.NODE)) {
            HostFiles.requireDisk(HostFiles.nodeDirectory());
        }
        final String common = " --update --nodes " + String.join(",", nodes);
        if (!services.isEmpty()) {
            HostFiles.writeAuthority(ServiceUser.SETTINGS, authority, links, output);
        }
        if (roles.contains(HostRole.NODE)
                && (!HostFiles.hasFixedNodes() || !HostFiles.formerAddresses().isEmpty())) {
            // Nobody gets this key. It closes a new cluster until its hosts' keys are authorised.
            final String firstKey =
                    HostService.NODE.stored(
                            "berth.keys.operator", Identity.generate().publicKey().toString());
            // The transport is chosen below.
            run("node init --allow-clear-text" + common + " --operator " + firstKey, List.of());
        }
        if (roles.contains(HostRole.WORKER)) {
            run(
                    "worker join "
                            + HostRole.WORKER.keyName(address)
                            + common
                            + " --address "
                            + address,
                    workerOptions);
            if (hasPlatform) {
                ServiceManager.startTmpService();
            }
        }
        if (roles.contains(HostRole.FRONT_END)) {
            run(
                    "front-end init" + common,
                    List.of(
                            "--http",
                            moved(
                                    HostService.FRONT_END,
                                    HttpAddress.KEY,
                                    address + ':' + FrontEndSettings.DEFAULT_PORT)));
        }
        chooseProcesses(separate);
        chooseTransport();
        if (roles.contains(HostRole.OPERATOR)) {
            Identity.loadOrMake(HostFiles.keyOf(HostRole.OPERATOR));
        }
        for (final HostService service : services) {
            if (service != HostService.FRONT_END && !ServiceManager.isRunning(service)) {
                examine(service);
            }
        }
    }

    /** Gives the front end its public ports, unless it has others, and the right to bind them. */
    void servePublic() throws IOException {
        final HostSettings settings = new HostSettings(HostService.FRONT_END.file());
        for (final String key : List.of(FrontTlsSettings.KEY, FrontEndSettings.ACCESS)) {
            // The file must stay valid if the command ends before the services start.
            if (!settings.set(key, null, "cluster").equalsIgnoreCase("cluster")) {
                output.warn(
                        "this front end gets no public ports, which need %s=cluster in %s"
                                .formatted(key, HostService.FRONT_END.file()));
                return;
            }
        }
        if (settings.stored(PublicPorts.HTTPS) == null) {
            requireFree(443);
            requireFree(80);

            settings.set(PublicPorts.HTTPS, "0.0.0.0:443", null);
            settings.set(PublicPorts.HTTP, null, "0.0.0.0:80");
            settings.write(draft -> {});
        }
        ServiceManager.allowLowPorts(
                services.stream().filter(service -> service.role != HostRole.NODE).toList());
    }

    private static void requireFree(final int port) {
        try {
            new ServerSocket(port).close();
        } catch (final IOException taken) {
            throw new UserError(
                    "--public needs TCP port %s (%s): stop the program that has it, or set %s to another address"
                            .formatted(port, taken.getMessage(), PublicPorts.HTTPS),
                    taken);
        }
    }

    /** Lets the front end of a new host join its worker. Any other host stays as it is. */
    private void chooseProcesses(final boolean separate) throws IOException {
        final List<HostService> both = List.of(HostService.WORKER, HostService.FRONT_END);
        if (!services.containsAll(both)) {
            return;
        }
        if (separate) {
            if (both.stream()
                    .noneMatch(
                            service ->
                                    service.stored(RelaySetting.KEY, RelaySetting.OFF)
                                            .equalsIgnoreCase(RelaySetting.OFF))) {
                output.warn(
                        "--separate has no effect on a host that is set up: set %s=off in %s, and restart %s"
                                .formatted(
                                        RelaySetting.KEY,
                                        HostService.FRONT_END.file(),
                                        HostService.FRONT_END.unit()));
            }
        } else if (both.stream().allMatch(service -> before.get(service).isEmpty())) {
            for (final HostService service : both) {
                final HostSettings settings = new HostSettings(service.file());
                settings.set(
                        RelaySetting.KEY,
                        null,
                        HostFiles.keyOf(HostRole.WORKER).resolveSibling("relay.socket"));
                settings.write(draft -> {});
            }
        }
    }

    private void chooseTransport() throws IOException {
        for (final HostService service : services) {
            final HostSettings settings = new HostSettings(service.file());
            if (isModeNew || !before.get(service).containsKey(TlsSettings.KEY)) {
                settings.set(LinkSettings.KEY, links.modeName(), null);
                if (service.role == HostRole.NODE && !links.except().equals(AddressList.EMPTY)) {
                    settings.set(LinkSettings.EXCEPT, null, links.except());
                }
            }
            settings.set(TlsSettings.KEY, null, "required");
            settings.write(draft -> {});
        }
    }

    private void examine(final HostService service) {
        final String command = "doctor --config " + service.file();
        final List<String> lines = run(command, List.of());
        if (service == HostService.WORKER) {
            // These concern isolation, whereas a node's warnings concern only its speed.
            // The doctor runs outside the unit, and so misses what only the unit provides.
            lines.stream()
                    .filter(
                            line ->
                                    line.startsWith("warning")
                                            && !(ServiceManager.hasSystemd()
                                                    && line.contains("berth-worker.service")
                                                    && !line.contains("(v1)")))
                    .forEach(output::tell);
        }
        output.out().printf("The host passes 'berth %s'.%n", command);
    }

    private List<String> run(final String command, final List<String> more) {
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final ByteArrayOutputStream errors = new ByteArrayOutputStream();
        final int exitCode =
                berth.execute(
                        new PrintStream(printed, true, UTF_8),
                        new PrintStream(errors, true, UTF_8),
                        Stream.concat(Stream.of(command.split(" ")), more.stream())
                                .toArray(String[]::new));
        final List<String> lines = printed.toString(UTF_8).lines().toList();
        final Matcher unisolated = NO_ISOLATION.matcher(printed.toString(UTF_8));
        if (unisolated.find()) {
            throw new Failure(unisolated.group(1));
        }
        output.err().print(errors.toString(UTF_8));
        if (exitCode != 0) {
            lines.stream().filter(line -> line.startsWith("fail")).forEach(output::tell);
            throw new Failure(
                    "the step 'berth %s' failed: correct the cause, and repeat this command"
                            .formatted(command.replaceFirst(" --update.*", "")));
        }
        return lines;
    }

    /**
     * Adds the settings of a joined host, and starts its services. A running one restarts only if
     * its settings have changed.
     */
    void start(final String domain, final boolean replacesDomain, final String frontEnd)
            throws IOException {
        for (final HostService service : services) {
            final HostSettings settings = new HostSettings(service.file());

            settings.set("berth.response.ports", null, "fixed");
            if (service == HostService.FRONT_END) {
                settings.set("berth.front.tls", null, "cluster");
                settings.set("berth.front.access", null, "cluster");
                settings.set(
                        "berth.front.domain",
                        replacesDomain ? domain : null,
                        domain.isEmpty() ? null : domain);
            } else if (service == HostService.WORKER && hasPlatform && !frontEnd.isEmpty()) {
                settings.set(
                        FUNCTIONS_ENDPOINT,
                        pointsAtAFormerNode()
                                ? urlOf(frontEnd)
                                : moved(service, FUNCTIONS_ENDPOINT, urlOf(frontEnd)),
                        null);
            }
            settings.write(draft -> {});
            if (!PropertiesFile.read(service.file()).equals(before.get(service))
                    && ServiceManager.isRunning(service)) {
                ServiceManager.stop(service);
            }
        }
        if (!services.isEmpty()) {
            ServiceManager.start(services);
            output.out()
                    .println(
                            "Started "
                                    + services.stream()
                                            .map(HostService::unit)
                                            .collect(Collectors.joining(", "))
                                    + '.');
            if (!ServiceManager.hasSystemd() && System.getenv("IN_BERTH_CONTAINER") == null) {
                output.warn(
                        "this host has no systemd, so nothing starts these services after a reboot");
            }
        }
    }

    /**
     * Returns a setting's stored value, unless it has none or has the default for the node's
     * previous address.
     */
    private String moved(final HostService service, final String key, final String usual)
            throws IOException {
        final List<String> formers = new ArrayList<>(HostFiles.formerAddresses());
        formers.add(
                before.getOrDefault(HostService.NODE, Map.of())
                        .getOrDefault(HttpAddress.KEY, address)
                        .replaceFirst(":\\d+$", ""));
        final String stored = service.stored(key, usual);
        formers.removeIf(
                former -> HostService.NODE.stored(HttpAddress.KEY, "").startsWith(former + ':'));
        return formers.stream().anyMatch(former -> stored.equals(usual.replace(address, former)))
                ? usual
                : stored;
    }

    /**
     * Returns whether the worker has the default endpoint of a node's host that a restore or
     * replacement has removed.
     */
    private boolean pointsAtAFormerNode() {
        final Set<String> former =
                frontEndsAt(before.get(HostService.WORKER).get(FrontEndSettings.INGRESS));
        former.removeAll(frontEndsAt(HostService.WORKER.stored(FrontEndSettings.INGRESS, null)));
        return former.contains(HostService.WORKER.stored(FUNCTIONS_ENDPOINT, ""));
    }

    private static Set<String> frontEndsAt(final String ingress) {
        return Stream.ofNullable(ingress)
                .flatMap(nodes -> IngressEndpoints.addresses(nodes).stream())
                .map(node -> urlOf(MemberEndpoints.host(node)))
                .collect(Collectors.toCollection(HashSet::new));
    }

    static String urlOf(final String host) {
        return "https://" + host + ':' + FrontEndSettings.DEFAULT_PORT;
    }
}
