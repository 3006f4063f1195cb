package io.berth.ops.join;

import io.berth.client.ClusterHandle;
import io.berth.client.transport.KeyFinder;
import io.berth.config.ConfigurationException;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.FrontEndSettings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeStartException;
import io.berth.node.network.PathTests;
import io.berth.node.network.PortList;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ClustersFile;
import io.berth.ops.cli.RunsCommands;
import io.berth.ops.cli.WritingCommand;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.network.NetworkPaths;
import io.berth.ops.network.PortTable;
import io.berth.ops.output.Choices;
import io.berth.ops.setup.SetUpCommand;
import io.berth.ops.setup.WorkerOptions;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * What {@code berth init} and {@code berth join} share: their options, and the tests at their end.
 */
abstract class HostCommand extends WritingCommand implements RunsCommands {
    static final int RESPONSE_MS = 120_000;

    private static final Duration NOTICE = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofSeconds(1);

    @Option(
            names = "--roles",
            split = ",",
            paramLabel = "ROLE",
            description =
                    "What this host runs: node, worker, front-end (default: all that the token allows; for init, all).")
    private List<String> roleNames = List.of();

    @Option(
            names = "--separate",
            description =
                    "On a new host, run the front end in a process of its own instead of in the worker's. Calls are slower, but one crash does not end both.")
    private boolean separate;

    @Option(
            names = "--public",
            description =
                    "Let the front end also serve all of this host's addresses on the ports 443 and 80. Hosts that join after 'init --public' do so too.")
    boolean servesPublic;

    @Mixin private WorkerOptions worker;

    @Option(
            names = "--wait",
            paramLabel = "DURATION",
            defaultValue = "3m",
            description =
                    "How long to wait for each step, such as the start of the services (default: ${DEFAULT-VALUE}).")
    private Duration wait;

    private Berth berth;

    /** A step that may fail while the services start. */
    interface Step<T> {
        T run() throws IOException;
    }

    abstract void setUp() throws IOException;

    @Override
    public final void runWith(final Berth runner) {
        berth = runner;
    }

    @Override
    public final void run() {
        try {
            setUp();
        } catch (final IllegalArgumentException | ConfigurationException | NodeStartException ex) {
            throw new UserError(Errors.reason(ex), ex);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        }
    }

    static HostRole role(final String option, final String name) {
        return Choices.find(HostRole.class, name)
                .orElseThrow(
                        () -> new UserError(option + " takes " + Choices.either(HostRole.class)));
    }

    /**
     * Returns the roles to set up. Root on a node's host has the node's key, so it is an operator
     * too.
     */
    final Set<HostRole> roles(final HostRole usual) throws IOException {
        final Set<HostRole> roles =
                roleNames.isEmpty()
                        ? usual.granted()
                        : EnumSet.copyOf(
                                roleNames.stream().map(name -> role("--roles", name)).toList());
        if (roles.contains(HostRole.NODE)) {
            roles.add(HostRole.OPERATOR);
        }
        Checks.check(
                roles.contains(HostRole.WORKER) || worker.arguments().isEmpty(),
                "--memory, --zone, --labels and --isolation apply only to a worker: omit them, or add worker to --roles");
        Checks.check(
                HostService.of(roles).isEmpty() || SetUpCommand.serviceUser(output).isAvailable(),
                "run this as root, on a host where Berth is installed with its user berth");
        return roles;
    }

    final HostSetup prepare(
            final Set<HostRole> roles,
            final String address,
            final List<String> nodes,
            final String authority,
            final LinkSettings links)
            throws IOException {
        PortTable.print(
                out,
                roles.contains(HostRole.NODE),
                roles.contains(HostRole.WORKER),
                roles.contains(HostRole.FRONT_END),
                links);
        if (servesPublic && roles.contains(HostRole.FRONT_END)) {
            out.printf("%nOpen to the public: TCP 443 and 80.%n");
        }
        out.println();
        final HostSetup setup = new HostSetup(berth, output, roles, address, links);
        setup.prepare(nodes, authority, worker.arguments(), separate);
        if (servesPublic && roles.contains(HostRole.FRONT_END)) {
            setup.servePublic();
        }
        return setup;
    }

    static Admission ask(final ControlChannel node, final String path, final byte[] body)
            throws IOException {
        try (InputStream in = node.open(path, body, RESPONSE_MS)) {
            return ControlJson.read(in.readNBytes(ControlJson.MAX_BYTES), Admission.class);
        }
    }

    /**
     * Tests the network and, once the cluster has all its nodes, the services and a function.
     *
     * @param askAgain tells which hosts are missing now, since others may have joined meanwhile.
     */
    final void finish(
            final Set<HostRole> roles, final Admission first, final Step<Admission> askAgain)
            throws IOException {
        final String ingress = String.join(",", first.nodes());
        remember(roles, first, ingress);
        final ClusterHandle handle =
                new ClusterHandle(ingress, HostFiles.keyOf(Collections.max(roles)));
        final List<String> down =
                roles.contains(HostRole.NODE) ? List.of() : minorityDown(handle, first);
        // A closed port would prevent an election, so the nodes are tested before the wait for a
        // leader.
        awaitNone(() -> NetworkPaths.check(handle, hostsOf(first, down), note -> {}));
        final Admission cluster = first.missing().isEmpty() ? first : askAgain.run();
        final List<String> joined = hostsOf(cluster, down);
        if (!cluster.missing().isEmpty()) {
            out.println(
                    "The cluster starts when these hosts have joined: "
                            + String.join(", ", cluster.missing()));
            return;
        }
        awaitReady(roles);
        final Set<String> untested = new ConcurrentSkipListSet<>();
        awaitNone(
                () -> {
                    untested.clear();
                    return NetworkPaths.check(handle, joined, untested::add);
                });
        untested.forEach(output::warn);
        out.println("The network paths of this host work.");
        final AnyNode nodes = new AnyNode(ingress, handle::identity);
        final String trial =
                ControlChannel.request(
                        JoinMessages.TRIAL,
                        JoinMessages.BALANCER_ONLY,
                        EventStoreTools.INSTALLED.isEmpty());
        out.println(await(() -> nodes.ask(trial, null, RESPONSE_MS, Fields::read)).text("result"));
        out.println(
                "The cluster is ready."
                        + (!hasFrontEnd(cluster)
                                ? ""
                                : " Lambda's API is at " + HostSetup.urlOf(cluster.frontEnd())));
    }

    /** Like {@link #finish}, for a cluster whose last node comes later. */
    final void awaitServices(final Set<HostRole> roles, final Admission cluster)
            throws IOException {
        remember(roles, cluster, String.join(",", cluster.nodes()));
        awaitReady(roles);
    }

    private void awaitReady(final Set<HostRole> roles) {
        awaitNone(
                () ->
                        HostService.of(roles).stream()
                                .flatMap(service -> service.whyNotReady().stream())
                                .limit(1)
                                .toList());
    }

    private static List<String> hostsOf(final Admission cluster, final List<String> down) {
        return cluster.nodes().stream()
                .map(MemberEndpoints::host)
                .filter(host -> !cluster.missing().contains(host) && !down.contains(host))
                .toList();
    }

    /**
     * Warns of nodes that do not respond, and returns their hosts, unless the others are no
     * majority.
     */
    private List<String> minorityDown(final ClusterHandle handle, final Admission cluster) {
        final Map<String, String> reasons = new LinkedHashMap<>();
        for (final String node :
                cluster.missing().isEmpty() ? cluster.nodes() : List.<String>of()) {
            try {
                PortList.ask(new ControlChannel(node, handle::identity));
            } catch (final ControlException response) {
                // The node runs, and the tests of its paths explain a refusal.
            } catch (final IOException silence) {
                reasons.put(MemberEndpoints.host(node), Errors.reason(silence));
            }
        }
        if (2 * reasons.size() >= cluster.nodes().size()) {
            return List.of();
        }
        reasons.forEach(
                (host, reason) ->
                        output.warn(
                                "the node at %s does not respond (%s), so the paths to its host are not tested: run 'berth cluster check-network' when it is back"
                                        .formatted(host, reason)));
        return List.copyOf(reasons.keySet());
    }

    /** A restored cluster may know only the front ends of hosts that are gone. */
    private static boolean hasFrontEnd(final Admission cluster) {
        return !cluster.frontEnd().isEmpty()
                && new PathTests("", "")
                        .tcp(cluster.frontEnd() + ':' + FrontEndSettings.DEFAULT_PORT)
                        .broken()
                        .isEmpty();
    }

    private void remember(final Set<HostRole> roles, final Admission cluster, final String ingress)
            throws IOException {
        final X509Certificate authority = HostFiles.certificate(cluster.authority());
        ClusterTls.saveForUser(
                KeyFinder.usersFile().getParent(),
                ingress,
                authority,
                cluster.linkSettings().isRequired());
        if (roles.contains(HostRole.OPERATOR)) {
            final ClustersFile clusters = new ClustersFile(System.getenv());
            final String name = clusters.nameOf(authority);

            final boolean isDefault =
                    clusters.put(
                            name,
                            ingress,
                            cluster.domain().isEmpty()
                                    ? ""
                                    : cluster.servesPublic()
                                            ? "https://" + cluster.domain()
                                            : HostSetup.urlOf(cluster.domain()));
            out.printf(
                    "Your berth commands now reach this cluster%s. HTTPS clients must trust %s%n",
                    isDefault ? "" : " with --cell " + name,
                    ClusterTls.of(cluster.nodes()).authorityFile().orElseThrow());
        }
    }

    private void awaitNone(final Step<List<String>> problems) {
        await(
                () -> {
                    final List<String> found = problems.run();
                    if (!found.isEmpty()) {
                        throw new IOException(Obstacles.summary(found));
                    }
                    return found;
                });
    }

    /** Repeats a step until it succeeds, and says what it waits for if that takes long. */
    final <T> T await(final Step<T> step) {
        final long startNs = System.nanoTime();
        boolean hasTold = false;
        while (true) {
            try {
                return step.run();
            } catch (final IOException ex) {
                final long waitedNs = System.nanoTime() - startNs;
                if (waitedNs > wait.toNanos()) {
                    throw new Failure(
                            ex.getMessage()
                                    + ". Correct that and repeat this command, which spends no further use of a token",
                            ex);
                }
                if (!hasTold && waitedNs > NOTICE.toNanos()) {
                    hasTold = true;
                    output.tell("still waiting: " + Obstacles.whileWaiting(ex.getMessage()));
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }
}
