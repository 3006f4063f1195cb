package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.loans.Borrowing;
import io.berth.client.loans.LentServer;
import io.berth.client.loans.PoolLane;
import io.berth.client.loans.SlotRequest;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.ServerReport;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulationRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The real {@link Borrowing} in a simulated client, and its requests as the servers see them. */
final class SimulatedFrontEnd {
    private static final long WAIT_NS = 3 * SECOND;

    /** A request with a key may ask its homes for this long before it joins the queue. */
    private static final long SLACK_NS = 1_500 * MS;

    final SimulatedClient client;

    private final World world;
    private final Map<String, Integer> outcomes;
    private final SimulationRandom random;
    private final List<Request> waiting = new ArrayList<>();
    private final List<Request> sent = new ArrayList<>();
    private ClientProtocol protocol;
    private Borrowing borrowing;
    private long awakeSinceNs;

    private final class Request extends SlotRequest {
        private final Borrowing owner = borrowing;
        private final long arrivedAtNs = world.time.nowNs();
        private final long takesNs;
        private final PoolLane lane;
        private LentServer server;
        private long begunNs;
        private long endNs;

        private Request(
                final PoolLane lane,
                final long keyHash,
                final boolean mayWait,
                final long takesNs) {
            super(
                    keyHash,
                    lane.team().isEmpty() ? NO_HOME_WAIT : random.below(3) * 100 * MS,
                    WAIT_NS,
                    mayWait);
            this.lane = lane;
            this.takesNs = takesNs;
        }

        @Override
        protected void onSlot(final LentServer lent) {
            leave("SERVED");
            server = lent;
            begunNs = world.time.nowNs();
            endNs = begunNs + takesNs;
            sent.add(this);
        }

        @Override
        protected void onRefusal(final EndReason reason, final Rejection details) {
            leave(reason + (details.cause() == null ? "" : " " + details.cause()));
        }

        @Override
        protected void onNotLent() {
            leave("NOT_LENT");
        }

        private void leave(final String outcome) {
            outcomes.merge(outcome, 1, Integer::sum);
            if (!waiting.remove(this)) {
                throw new CheckFailure("a request has two outcomes");
            }
        }
    }

    SimulatedFrontEnd(
            final World world, final SimulatedClient client, final Map<String, Integer> outcomes) {
        this.outcomes = outcomes;
        this.world = world;
        this.client = client;
        random = world.random(client.name() + " front end");
    }

    boolean isAwake() {
        return client.isResponsive() && protocol == client.protocol;
    }

    void request(
            final PoolLane lane, final long keyHash, final boolean mayWait, final long takesNs) {
        final Request request = new Request(lane, keyHash, mayWait, takesNs);
        waiting.add(request);
        final LentServer server = borrowing.take(lane, request, client.localNowNs());
        if (server != null) {
            request.onSlot(server);
        }
    }

    /** Lets the caller of a waiting request leave. */
    void withdrawOne() {
        if (!waiting.isEmpty()
                && !borrowing.withdraw(
                        waiting.remove(random.below(waiting.size())), client.localNowNs())) {
            throw new CheckFailure("a request without an outcome cannot be withdrawn");
        }
    }

    int open() {
        return waiting.size() + sent.size();
    }

    int requestsAt(final String url) {
        return requestsAt(url, lane -> true);
    }

    /** Counts the requests of some lanes that a server works on. */
    int requestsAt(final String url, final Predicate<PoolLane> counts) {
        int count = 0;
        for (final Request one : sent) {
            count +=
                    one.endNs > world.time.nowNs()
                                    && one.server.shared().address().url().equals(url)
                                    && counts.test(one.lane)
                            ? 1
                            : 0;
        }
        return count;
    }

    /** Follows the client's restarts, ends requests, and checks that none waits too long. */
    void tick(final boolean serversFail) {
        final long nowNs = world.time.nowNs();
        if (!isAwake()) {
            awakeSinceNs = nowNs;
            // A server ends a request whose front end is silent by its timeout, as rule 76 assumes.
            sent.forEach(
                    one -> one.endNs = Math.min(one.endNs, one.begunNs + one.server.timeoutNs()));
        }
        if (protocol != client.protocol) {
            protocol = client.protocol;
            borrowing = new Borrowing(() -> {});
            protocol.attach(borrowing);
            waiting.clear();
        }
        sent.removeIf(one -> one.owner != borrowing && nowNs >= one.endNs);
        if (!client.isResponsive()) {
            return;
        }
        for (final Request one : List.copyOf(sent)) {
            if (one.owner == borrowing
                    && (nowNs >= one.endNs || one.server.isOver(client.localNowNs()))) {
                sent.remove(one);
                final ServerReport report =
                        serversFail && random.perMille(5)
                                ? ServerReport.get((short) random.below(4))
                                : ServerReport.NONE;
                borrowing.release(
                        one.server, nowNs - one.begunNs, true, report, client.localNowNs());
            }
        }
        if (!waiting.isEmpty()
                && nowNs - Math.max(awakeSinceNs, waiting.get(0).arrivedAtNs)
                        > WAIT_NS + SLACK_NS) {
            throw new CheckFailure("a request of " + client.name() + " waits beyond its deadline");
        }
    }
}
