package io.berth.registry.acme;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.control.front.PublicCertificate;
import io.berth.errors.Errors;
import io.berth.node.control.ControlServer;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.LeaderDuties;
import io.berth.registry.node.OwnNode;
import io.berth.routes.HostNames;
import io.berth.wire.Grant;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The leader's routes for public certificates. */
public final class AcmeRoutes implements LeaderDuties.Duty {
    /** Takes an {@link Enrolment}. */
    public static final String ENABLE = "/certificates/enable";

    /** Returns a {@link Listing}. */
    public static final String LIST = "/certificates/list";

    private static final int THREADS = 4;

    private final OwnNode node;
    private final AcmeStore store;
    private final AcmeOrders orders;

    /**
     * What an operator says about the ACME server. A text that is not given is empty.
     *
     * @param keyId that of an external account, whose secret is {@code macKey}.
     */
    public record Enrolment(
            String server,
            String authorities,
            String email,
            boolean acceptsTerms,
            String keyId,
            String macKey) {
        @Override
        public String toString() {
            return server;
        }
    }

    /**
     * A host with the expiry of its certificate and the failure of its last order. Either may be
     * empty.
     */
    public record Host(String name, String expires, String problem) {}

    /** {@code server} is empty if the cluster has none. */
    public record Listing(String server, List<Host> hosts) {}

    public AcmeRoutes(final OwnNode node) {
        this.node = node;
        final ThreadPoolExecutor threads =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        BackgroundThread.daemons("berth-acme"));
        threads.allowCoreThreadTimeOut(true);
        store = new AcmeStore.OfCluster(node);
        orders = new AcmeOrders(store, threads, InstantSource.system(), node.log());
    }

    @Override
    public void run(final boolean leads) throws IOException {
        if (leads && !store.read().isEmpty()) {
            orders.resume();
        }
    }

    public void addTo(final ControlServer control) {
        control.route(ENABLE, this::enable);
        control.route(LIST, this::list);
        control.route(PublicCertificate.PATH, this::get);
    }

    /** The account of the same server stays, with its certificates. */
    private synchronized void enable(final ControlRequest request) throws IOException {
        request.requireOperator();
        request.requirePrivate();
        node.requireLeader();
        final Enrolment wanted = ControlJson.read(request.body(), Enrolment.class);
        final Optional<AcmeAccount> known = AcmeAccount.in(node.section(AcmeAccount.SECTION));
        orders.forgetSetbacks();
        if (known.filter(one -> one.server().equals(wanted.server())).isEmpty()) {
            store(register(wanted));
        } else if (!known.get().authorities().equals(wanted.authorities())) {
            final AcmeAccount same =
                    new AcmeAccount(
                            wanted.server(),
                            wanted.authorities(),
                            known.get().url(),
                            known.get().thumbprint());
            store.change(
                    (section, sealer) -> {
                        section.putPOJO(AcmeAccount.ACCOUNT, same);
                        return "enable-certificates";
                    });
        }

        request.answer(new Fields());
    }

    private static AcmeClient.Created register(final Enrolment wanted) throws ControlException {
        try {
            return new AcmeClient(wanted.server(), wanted.authorities()).register(wanted);
        } catch (final IOException failure) {
            throw new ControlException(ControlException.REFUSED, Errors.reason(failure));
        }
    }

    private void store(final AcmeClient.Created created) throws IOException {
        store.change(
                (section, sealer) -> {
                    section.removeAll()
                            .putPOJO(AcmeAccount.ACCOUNT, created.account())
                            .set(
                                    AcmeAccount.KEY,
                                    sealer.seal("key of the ACME account", created.key()));
                    return "enable-certificates";
                });
    }

    private void list(final ControlRequest request) throws IOException {
        request.requireOperator();
        node.requireLeader();
        final JsonNode section = node.section(AcmeAccount.SECTION);
        final Map<String, String> problems = section.isEmpty() ? Map.of() : orders.problems();
        final Map<String, Host> hosts = new TreeMap<>();
        problems.forEach((name, problem) -> hosts.put(name, new Host(name, "", problem)));
        section.path(AcmeAccount.CERTIFICATES)
                .forEachEntry(
                        (name, entry) ->
                                hosts.put(
                                        name,
                                        new Host(
                                                name,
                                                Instant.ofEpochSecond(
                                                                entry.path(AcmeAccount.EXPIRES)
                                                                        .asLong())
                                                        .toString(),
                                                problems.getOrDefault(name, ""))));
        request.answerJson(
                new Listing(
                        AcmeAccount.in(section).map(AcmeAccount::server).orElse(""),
                        List.copyOf(hosts.values())));
    }

    /**
     * The response has a private key for any tenant's host, so even a cluster without required keys
     * checks the sender.
     */
    private void get(final ControlRequest request) throws IOException {
        final Grant grant = request.grant();
        if (grant == null
                || !grant.mayDoEverything()
                        && !(grant.isFrontEnd() && grant.tenants().contains(Grant.ALL_TENANTS))) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this needs the key of a front end that owns all tenants: add it with 'berth keys add --role owner --all-tenants'");
        }
        request.requirePrivate();
        node.requireLeader();
        request.answerJson(orders.get(HostNames.normalized(request.parameter("name"))));
    }
}
