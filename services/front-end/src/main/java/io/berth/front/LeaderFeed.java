package io.berth.front;

import io.berth.client.protocol.LeaderContact;
import io.berth.code.CodeClient;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.SelfRestart;
import io.berth.control.front.FrontEndPoll;
import io.berth.control.front.FrontEndUpdate;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.front.access.ClusterAccessKeys;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps one request open at the leader, which brings changed access keys and hosts, an operator's
 * order to restart, and queries for HTTP figures.
 */
final class LeaderFeed implements AutoCloseable {
    private static final int LIMIT_MS = FrontEndPoll.WAIT_MS + 2_000;

    /** Bounds the rate of polls while the configuration keeps changing. */
    private static final long PAUSE_MS = 50;

    private static final long LONGEST_PAUSE_MS = 1_000;
    private static final long REFUSED_PAUSE_MS = 5_000;

    /** An election is not worth a log line. */
    private static final int QUIET_FAILURES = 6;

    private static final int MAX_PROBLEM = 1_000;

    private final FrontEndSettings settings;
    private final ClusterClients cluster;
    private final AnyNode nodes;
    private final ClusterAccessKeys keys;
    private final Function<HttpQuery, HttpActivity> figures;
    private final TenantPool answers = new TenantPool("berth-front-answers", 2);

    private final BooleanSupplier isReady;
    private final Consumer<String> onAcmeAccount;
    private final Consumer<String> log;
    private final BackgroundThread thread = new BackgroundThread("berth-front-feed", 0, this::run);
    private SelfRestart restart;
    private SelfRestart.Outlook outlook;
    private long order;
    private String tag = "";
    private String problem = "";
    private int failures;
    private volatile boolean lacksSecrets;

    /** {@code keys} is null if the front end uses only its files. */
    LeaderFeed(
            final FrontEndSettings settings,
            final ClusterClients cluster,
            final ClusterAccessKeys keys,
            final Function<HttpQuery, HttpActivity> figures,
            final BooleanSupplier isReady,
            final Consumer<String> onAcmeAccount,
            final Consumer<String> log) {
        this.onAcmeAccount = onAcmeAccount;
        this.settings = settings;
        this.cluster = cluster;
        this.keys = keys;
        this.figures = figures;
        this.isReady = isReady;
        this.log = log;
        nodes = cluster.anyNode();
    }

    void start(final SelfRestart process) {
        restart = process;
        outlook = new SelfRestart.Outlook(restart.run(), "");
        thread.start();
    }

    /** Returns whether the leader could not decrypt some keys. */
    boolean lacksSecrets() {
        return lacksSecrets;
    }

    private void run() {
        long pauseMs = 0;
        while (!thread.pause(pauseMs)) {
            try {
                poll();
                if (keys != null && failures >= QUIET_FAILURES) {
                    log.accept("gets the cluster's access keys and hosts again");
                }
                failures = 0;
                problem = "";
                pauseMs = PAUSE_MS;
            } catch (final IOException | RuntimeException ex) {
                onFailure(Errors.reason(ex));
                pauseMs =
                        keys == null && ex instanceof ControlException
                                ? REFUSED_PAUSE_MS
                                : Math.min(LONGEST_PAUSE_MS, PAUSE_MS << failures);
            }
        }
    }

    private void onFailure(final String reason) {
        final String shown = reason.substring(0, Math.min(reason.length(), MAX_PROBLEM));
        final boolean isNews =
                failures == QUIET_FAILURES ? !shown.equals(problem) : ++failures == QUIET_FAILURES;
        if (keys != null && isNews) {
            log.accept("cannot get the cluster's access keys and hosts: " + shown);
        }
        problem = shown;
    }

    private void poll() throws IOException {
        final LeaderContact contact = cluster.calls().leaderContact();
        if (contact.cellEpoch() == 0 && (keys != null || !cluster.calls().isAnswered())) {
            throw new IOException(HealthRoutes.NO_LEADER);
        }
        final FrontEndUpdate update =
                ask(
                        new FrontEndPoll(
                                settings.url(),
                                settings.tls().issued() != null,
                                isReady.getAsBoolean(),
                                keys != null,
                                contact.cellEpoch(),
                                keys == null ? 0 : keys.lease().neededPosition(contact),
                                tag,
                                problem,
                                order,
                                outlook));
        if (keys != null) {
            if (!update.tag().equals(tag)) {
                apply(update);
            }
            onAcmeAccount.accept(update.acmeAccount());
            keys.lease().onCopy(contact, update.position());
            keys.lease().onContact(cluster.calls().leaderContact());
        }
        if (update.order() != 0 && update.order() != order) {
            order = update.order();
            outlook = restart.request(restart.run());
        }
    }

    private void apply(final FrontEndUpdate update) {
        keys.replace(update.access());
        settings.hosts().assignments().fromCluster(update.access().hosts());
        tag = update.tag();
        lacksSecrets = !update.problem().isEmpty();
        log.accept(
                "access keys from the cluster: %d; custom hosts: %d%s"
                        .formatted(
                                update.access().keys().size(),
                                update.access().hosts().size(),
                                lacksSecrets ? "; " + update.problem() : ""));
    }

    private FrontEndUpdate ask(final FrontEndPoll poll) throws IOException {
        final byte[] body = ControlJson.write(poll);
        final Map<String, IOException> failed = new TreeMap<>();
        return nodes.first(node -> ask(node, body), failed).orElseThrow(() -> reasonOf(failed));
    }

    /** A refusal says more than the failures of the nodes that do not lead. */
    private static IOException reasonOf(final Map<String, IOException> failed) {
        final StringJoiner all = new StringJoiner("; ");
        for (final Map.Entry<String, IOException> node : failed.entrySet()) {
            if (ControlException.is(node.getValue(), ControlException.REFUSED)) {
                return node.getValue();
            }
            all.add(node.getKey() + ": " + Errors.reason(node.getValue()));
        }
        return new IOException(all.toString());
    }

    private FrontEndUpdate ask(final ControlChannel node, final byte[] body) throws IOException {
        try (InputStream in = node.open(FrontEndPoll.PATH, body, LIMIT_MS)) {
            if (keys != null && !node.isPrivate()) {
                throw new IOException("this needs berth.tls=required on the front end");
            }
            final FrontEndUpdate update =
                    ControlJson.read(in.readNBytes(ControlJson.MAX_BYTES), FrontEndUpdate.class);
            update.questions().forEach(question -> answerLater(node, question));
            return update;
        } catch (final ControlException ex) {
            if (ex.status() == ControlException.BUSY && failures > 0) {
                // The settings may not list the leader.
                nodes.learn(node.ask(CodeClient.NODES, null, LIMIT_MS).text("ingress"));
            }
            throw ex;
        }
    }

    /** Answers on another thread, because a revoked key must not wait for that. */
    private void answerLater(final ControlChannel node, final HttpQuery.Question question) {
        try {
            answers.of(question.query().tenant()).execute(() -> answer(node, question));
        } catch (final Failure ignored) {
            // Too many are waiting. The leader reports that this front end has not responded.
        }
    }

    private void answer(final ControlChannel node, final HttpQuery.Question question) {
        try {
            node.ask(
                    ControlChannel.request(HttpQuery.ANSWER_PATH, "id", question.id()),
                    ControlJson.write(figures.apply(question.query())),
                    HttpQuery.FRONT_END_LIMIT_MS);
        } catch (final IOException ignored) {
            // The leader reports that this front end has not responded.
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
