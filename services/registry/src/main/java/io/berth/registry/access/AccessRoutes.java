package io.berth.registry.access;

import io.berth.cluster.Durability;
import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.control.front.FrontEndHealth;
import io.berth.control.front.FrontEndPoll;
import io.berth.control.front.FrontEndUpdate;
import io.berth.control.front.SharedAccess;
import io.berth.control.front.SharedKey;
import io.berth.control.requests.HttpActivity;
import io.berth.control.requests.HttpQuery;
import io.berth.node.control.ControlServer;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.OwnNode;
import io.berth.storage.Sha256;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.NameText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's routes for front ends, and for the commands that manage them. None writes to the Raft
 * log.
 */
public final class AccessRoutes {
    static final String SEAL = "/access-keys/seal";
    static final String OPEN = "/access-keys/open";
    static final String LIST = "/front-ends";
    static final String RESTART = "/front-ends/restart";
    private static final int MAX_POLL_BYTES = 16 << 10;

    /**
     * A front end that is not ready reports more often, because a rolling restart may wait for it.
     */
    private static final int UNREADY_WAIT_MS = 500;

    private final OwnNode node;
    private final AccessSecrets secrets;
    private final FrontEndRoster roster = new FrontEndRoster(System::nanoTime);
    private final HttpSurvey survey = new HttpSurvey(HttpQuery.FRONT_END_LIMIT_MS);

    /** What the node has applied at one moment. */
    private record Applied(boolean leads, long epoch, long position, String document) {}

    public AccessRoutes(final OwnNode node) {
        this.node = node;
        secrets = new AccessSecrets(node);
    }

    public void addTo(final ControlServer control) {
        control.route(SEAL, request -> convert(request, true));
        control.route(OPEN, request -> convert(request, false));
        control.route(LIST, this::list);
        control.route(FrontEndHealth.PATH, this::health);
        control.route(RESTART, this::restart);
        control.route(FrontEndPoll.PATH, this::poll);
        control.route(HttpQuery.PATH, this::askFrontEnds);
        control.route(HttpQuery.ANSWER_PATH, this::takeAnswer);
    }

    private void askFrontEnds(final ControlRequest request) throws IOException {
        final HttpQuery query = ControlJson.read(request.body(MAX_POLL_BYTES), HttpQuery.class);
        request.requireOwner(query.tenant());
        asLeader();
        request.answerJson(
                survey.ask(
                        query,
                        roster.audience(node.context().access().known(), query.tenant()),
                        node.context().storage().durability()::signal));
    }

    private void takeAnswer(final ControlRequest request) throws IOException {
        frontEndKey(request);
        survey.onAnswer(
                request.parameter("id"),
                ControlJson.read(request.body(ControlJson.MAX_BYTES), HttpActivity.class));
        request.answer(new byte[0]);
    }

    private void convert(final ControlRequest request, final boolean seals) throws IOException {
        request.requireOperator();
        request.requirePrivate();
        final List<SharedKey> keys = new ArrayList<>();
        for (final SharedKey key : ControlJson.read(request.body(), SharedKey[].class)) {
            keys.add(seals ? secrets.seal(key) : secrets.open(key));
        }
        request.answerJson(keys);
    }

    private void list(final ControlRequest request) throws IOException {
        request.requireOperator();
        asLeader();
        request.answerJson(roster.list(node.context().access().known()));
    }

    private void health(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        asLeader();
        request.answerJson(
                roster.list(node.context().access().known()).stream()
                        .filter(one -> one.owns(tenant))
                        .map(
                                one ->
                                        new FrontEndHealth(
                                                one.name(), one.connected(), one.last().ready()))
                        .toList());
    }

    private void restart(final ControlRequest request) throws IOException {
        request.requireOperator();
        asLeader();
        roster.order(request.number("run"), request.number("order"));
        node.context().storage().durability().signal();
        request.answerJson(roster.list(node.context().access().known()));
    }

    private void poll(final ControlRequest request) throws IOException {
        final Grant grant = frontEndKey(request);
        final FrontEndPoll poll =
                ControlJson.read(request.body(MAX_POLL_BYTES), FrontEndPoll.class);
        if (poll.usesAccess()) {
            node.requireRevocations();
        }
        final Durability log = node.context().storage().durability();
        final long seen = log.lastChange();
        final Applied applied = asLeader();
        final FrontEndRoster.Seat seat = roster.onPoll(grant, request.remoteHost(), poll);
        FrontEndUpdate update = update(request, poll, seat, applied);
        roster.onAccepted(seat);
        if (update.tag().equals(poll.tag())) {
            log.await(
                    () ->
                            poll.usesAccess() && log.lastChange() != seen
                                    || seat.order != 0 && seat.order != poll.order()
                                    || !seat.questions.isEmpty(),
                    poll.ready() ? FrontEndPoll.WAIT_MS : UNREADY_WAIT_MS);
            update = update(request, poll, seat, asLeader());
        }
        request.answerJson(update.with(seat.takeQuestions()));
    }

    private FrontEndUpdate update(
            final ControlRequest request,
            final FrontEndPoll poll,
            final FrontEndRoster.Seat seat,
            final Applied applied)
            throws IOException {
        if (!poll.usesAccess()) {
            return new FrontEndUpdate(
                    0, poll.tag(), SharedAccess.NONE, "", seat.order, List.of(), "");
        }
        request.requirePrivate();
        if (applied.epoch != poll.epoch() || applied.position < poll.position()) {
            throw new ControlException(
                    ControlException.BUSY,
                    "it does not have the state that the front end has heard of");
        }
        final Grant grant = frontEndKey(request);
        final AccessSecrets.Opened all = secrets.openAll(applied.document);
        final String tag =
                Sha256.of(
                        (all.document() + grant + all.problem()).getBytes(StandardCharsets.UTF_8));
        final boolean isKnown = tag.equals(poll.tag());
        if (isKnown) {
            roster.confirm(seat, all.revision(), all.problem());
        }
        return new FrontEndUpdate(
                applied.position,
                tag,
                isKnown
                        ? SharedAccess.NONE
                        : all.access()
                                .of(
                                        tenant ->
                                                grant == null
                                                        || grant.mayDoEverything()
                                                        || grant.covers(tenant)),
                all.problem(),
                seat.order,
                List.of(),
                AcmeAccount.thumbprintIn(node.section(AcmeAccount.SECTION)));
    }

    /**
     * Looks the key up again, because it may have been revoked or narrowed while the poll waited.
     */
    private Grant frontEndKey(final ControlRequest request) throws ControlException {
        final AccessList keys = node.context().access().known();
        final Grant grant = request.grant() == null ? null : keys.find(request.grant().key());
        if (grant == null
                ? keys.isRequired()
                : grant.isWithdrawn() || !grant.mayDoEverything() && !grant.isFrontEnd()) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "this needs a front end's key: authorise one with 'berth keys add front-end-NAME KEY --role owner'");
        }
        return grant;
    }

    private Applied asLeader() throws IOException {
        final ServiceWindow window = node.context().window();
        final Applied applied =
                window.look(
                        journal ->
                                new Applied(
                                        journal.leads(),
                                        journal.directory().cellEpoch(),
                                        window.position(),
                                        journal.directory().document(NameText.CLUSTER_TENANT)));
        if (!applied.leads) {
            throw new ControlException(ControlException.BUSY, "it is not the leader");
        }
        return applied;
    }
}
