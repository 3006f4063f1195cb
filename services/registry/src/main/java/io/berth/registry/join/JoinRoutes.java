package io.berth.registry.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.errors.Errors;
import io.berth.node.control.ControlServer;
import io.berth.registry.join.JoinMessages.Application;
import io.berth.registry.join.JoinMessages.Founding;
import io.berth.registry.node.EventStoreTasks;
import io.berth.registry.node.OwnNode;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.ClusterTls;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Serves {@link JoinMessages}, and publishes a new cluster's hosts once it has a leader. */
public final class JoinRoutes implements AutoCloseable {
    private static final int MAX_BYTES = 16 << 10;
    private static final long POLL_MS = 250;

    private final OwnNode node;
    private final Admissions admissions;
    private final Restoration restoration;
    private final Growth growth;
    private final Semaphore trialTurn = new Semaphore(1);
    private final BackgroundThread publisher =
            new BackgroundThread("berth-founding", 0, this::publish);

    public JoinRoutes(final OwnNode node, final ControlServer control) {
        this.node = node;
        restoration = new Restoration(node.configuration().nodeDir());
        growth = new Growth(node.configuration());
        admissions = new Admissions(node, restoration, growth);
        // The host has no key yet. It proves that it has a token or the master key instead.
        control.openRoute(JoinMessages.INIT, this::init);
        control.openRoute(JoinMessages.CHECK, request -> join(request, true));
        control.openRoute(JoinMessages.JOIN, request -> join(request, false));
        control.openRoute(JoinMessages.BACKUP, this::sendBackup);
        control.openRoute(JoinMessages.GROW, request -> grow(request, control));
        control.route(JoinMessages.CLUSTER, this::describe);
        control.route(JoinMessages.TRIAL, this::runTrial);
        publisher.start();
    }

    private void init(final ControlRequest request) throws IOException {
        request.requirePrivate();
        final String json =
                node.masterKey()
                        .get()
                        .openCurrent(JoinMessages.INIT, new String(request.body(MAX_BYTES), UTF_8));
        request.answerJson(admissions.init(ControlJson.read(json.getBytes(UTF_8), Founding.class)));
    }

    private void grow(final ControlRequest request, final ControlServer control)
            throws IOException {
        request.requirePrivate();
        final String[] words =
                node.masterKey()
                        .get()
                        .openCurrent(JoinMessages.GROW, new String(request.body(MAX_BYTES), UTF_8))
                        .split(" ", 2);
        final boolean isNew = growth.complete(words[0], hostsIn(words[words.length - 1]));
        try {
            request.answer(new Fields());
        } finally {
            if (isNew) {
                node.log().accept("restarts as one of the nodes " + words[words.length - 1]);
                control.restartNode();
            }
        }
    }

    private static List<String> hostsIn(final String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(","));
    }

    private void runTrial(final ControlRequest request) throws IOException {
        if (request.grant() == null || request.grant().role() != KeyRole.WORKER) {
            request.requireOwner("default");
        }
        if (!trialTurn.tryAcquire()) {
            throw new ControlException(
                    ControlException.BUSY, "it is running a function for another host");
        }
        try {
            final Optional<EventStoreTasks> tasks = EventStoreTasks.find();
            request.answer(
                    new Fields()
                            .with(
                                    "result",
                                    tasks.isPresent() && hasPlatform(request)
                                            ? tasks.get().runTrial(node)
                                            : "No function was called, because only the balancer is installed."));
        } finally {
            trialTurn.release();
        }
    }

    private static boolean hasPlatform(final ControlRequest host) {
        return !Boolean.parseBoolean(host.parameter(JoinMessages.BALANCER_ONLY));
    }

    private void sendBackup(final ControlRequest request) throws IOException {
        request.requirePrivate();
        node.masterKey()
                .get()
                .openCurrent(JoinMessages.BACKUP, new String(request.body(MAX_BYTES), UTF_8));
        if (!restoration.hasOldKeys()) {
            throw new ControlException(
                    ControlException.NOT_FOUND, "it has no backup for other hosts");
        }
        restoration.send(request.stream());
    }

    private void join(final ControlRequest request, final boolean isCheck) throws IOException {
        request.requirePrivate();
        final Application application =
                ControlJson.read(request.body(MAX_BYTES), Application.class);
        application.verify();
        // The host would start an event store member that never finds the others.
        if (application.host().has(HostRole.NODE)
                && EventStoreTasks.find().isEmpty()
                && hasPlatform(request)) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this cluster's nodes have only the balancer: install the package berth-balancer on this host, or berth on all of theirs");
        }
        request.answerJson(
                admissions.join(
                        application, hostsIn(request.parameter(JoinMessages.HOSTS)), isCheck));
    }

    private void describe(final ControlRequest request) throws IOException {
        request.requireOperator();
        request.requirePrivate();
        request.answer(
                new Fields()
                        .with(
                                "fingerprint",
                                HexFormat.of()
                                        .formatHex(
                                                ClusterTls.fingerprint(
                                                        node.masterKey().get().authority())))
                        .with("ingress", node.configuration().ingress()));
    }

    private void publish() {
        String reported = "";
        while (!publisher.pause(POLL_MS)) {
            try {
                if (node.hasState()) {
                    admissions.publish();
                    growth.forgetIfGrown();
                    if (restoration.finish()) {
                        return;
                    }
                }
            } catch (final IOException | RuntimeException ex) {
                if (!reported.equals(Errors.reason(ex))) {
                    reported = Errors.reason(ex);
                    node.log()
                            .accept(
                                    "the keys of the first hosts are not authorised yet: "
                                            + reported);
                }
            }
        }
    }

    @Override
    public void close() {
        publisher.close();
    }
}
