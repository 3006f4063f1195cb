package io.berth.front.proxy;

import io.berth.client.loans.LentServer;
import io.berth.client.loans.PoolLane;
import io.berth.client.loans.SlotRequest;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;
import io.berth.front.http.Exchange;
import io.berth.front.http.LambdaError;
import io.berth.front.http.PassRecord;
import io.berth.front.http.Passage;
import io.berth.front.http.Request;
import io.berth.front.pool.PoolRequest;
import io.berth.schemas.protocol.ServerReport;
import io.berth.upstream.AbandonedRequest;
import io.berth.upstream.RequestWriter;
import io.berth.upstream.ServerConnection;
import io.berth.upstream.ServerDialer;
import io.berth.wire.PassId;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Forwards one request to a server, and reads its response. Each side is read only while the other
 * can be written. It holds a slot until the server is done. Runs on the event loop of the caller's
 * connection.
 */
final class ProxiedRequest extends SlotRequest implements Passage, ServerConnection.Listener {
    /** How often a request that has reached no server is sent to another. */
    private static final int ATTEMPTS = 15;

    private static final long IDLE_NS = TimeUnit.MINUTES.toNanos(10);

    /** A server that is silent for this long does not know the header Expect. */
    private static final long CONTINUE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long UNREACHABLE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long MARGIN_NS = TimeUnit.SECONDS.toNanos(2);

    /** Its neighbours in the loop's list. */
    ProxiedRequest older;

    ProxiedRequest newer;

    private final Proxy proxy;
    private final LoopState state;
    private final PassedCall call;
    private final Request request;
    private final Exchange exchange;
    private final PassRecord record;

    /** Null unless the function is a pool with settings for front ends. */
    private final PoolRequest pooled;

    private final PassedResponse response;

    private int attempts;
    private long askedNs;

    /** These two are null unless it holds a slot. */
    private LoopPool pool;

    private LentServer loan;

    private ServerConnection connection;
    private AbandonedRequest abandoned;
    private boolean isReused;
    private boolean hasWholeBody;
    private boolean isSent;

    private long sentNs;

    /** When bytes last passed in either direction. */
    private long activeNs;

    ProxiedRequest(final Proxy proxy, final LoopState state, final PassedCall call) {
        super(
                call.keyHash(),
                call.pooled() == null ? NO_HOME_WAIT : call.pooled().homeWaitNs(),
                proxy.waitNs,
                proxy.mayWait);
        pooled = call.pooled();
        record = pooled == null ? new PassRecord() : pooled.record();
        this.proxy = proxy;
        this.state = state;
        this.call = call;
        request = call.request();
        exchange = request.exchange();
        response = new PassedResponse(call, record);
    }

    void start() {
        final long nowNs = System.nanoTime();
        if (!proxy.borrowing.mayBorrow(call.lane().function(), nowNs)) {
            call.passToWorker();
            return;
        }
        hasWholeBody = request.hasWholeBody();
        record.requestBytes = request.body().length;
        request.passed(record);
        exchange.passTo(this);
        if (!response.isClosed()) {
            ask(nowNs);
        }
    }

    // ---- the slot

    private void ask(final long nowNs) {
        askedNs = nowNs;
        final LentServer server = proxy.borrowing.take(call.lane(), this, nowNs);
        if (server != null) {
            begin(server, nowNs);
        } else if (pooled != null) {
            pooled.watch(() -> state.loop.execute(this::withdrawIfRevoked));
            withdrawIfRevoked();
        }
    }

    private void withdrawIfRevoked() {
        if (pooled.revocation() != null && proxy.borrowing.withdraw(this, System.nanoTime())) {
            refuse(EndReason.CANCELLED, new Rejection());
        }
    }

    @Override
    protected void onSlot(final LentServer server) {
        state.loop.execute(() -> begin(server, System.nanoTime()));
    }

    @Override
    protected void onRefusal(final EndReason reason, final Rejection details) {
        state.loop.execute(() -> refuse(reason, details));
    }

    @Override
    protected void onNotLent() {
        state.loop.execute(this::leaveToWorker);
    }

    private void refuse(final EndReason reason, final Rejection details) {
        if (response.decide()) {
            record.queuedNs += System.nanoTime() - askedNs;
            identify(0);
            final LambdaError revocation = pooled == null ? null : pooled.revocation();
            record.reason = revocation == null ? reason.name() : ProxyErrors.REVOKED;
            if (revocation == null) {
                call.refuse(reason, details);
            } else {
                call.respond(revocation.response());
            }
        }
    }

    private void leaveToWorker() {
        if (response.decide()) {
            request.passed(null);
            call.passToWorker();
        }
    }

    private void begin(final LentServer server, final long nowNs) {
        record.queuedNs += response.isClosed() ? 0 : nowNs - askedNs;
        pool = ServerPool.of(server.shared()).on(state);
        loan = server;
        identify(server.number());
        final LambdaError revocation = pooled == null ? null : pooled.revocation();
        sentNs = nowNs;
        activeNs = nowNs;
        state.add(this);
        if (response.isClosed()) {
            release(ServerReport.NONE, nowNs);
        } else if (revocation != null) {
            release(ServerReport.NONE, nowNs);
            response.decide();
            record.reason = ProxyErrors.REVOKED;
            call.respond(revocation.response());
        } else if (!proxy.mayDial(pool.pool)) {
            release(ServerReport.NONE, nowNs);
            leaveAllToWorkers(nowNs, "its servers are on the workers' loopback address");
        } else {
            connection = pool.take(nowNs);
            isReused = connection != null;
            if (isReused) {
                send(nowNs);
            } else {
                connect();
            }
        }
    }

    private void identify(final int server) {
        final PoolLane lane = call.lane();
        record.id =
                new PassId(
                                System.currentTimeMillis()
                                        - TimeUnit.NANOSECONDS.toMillis(record.queuedNs),
                                TimeUnit.NANOSECONDS.toMicros(record.queuedNs),
                                PassId.hashOf(lane.function()),
                                PassId.hashOf(lane.team()),
                                PassId.hashOf(lane.model()),
                                ahead(),
                                cause(),
                                server,
                                preferred() == null ? 0 : preferred().number())
                        .toString();
    }

    /** Frees the slot of a request that the server has not got. */
    private void release(final ServerReport report, final long nowNs) {
        release(-1, false, report, nowNs);
    }

    private void release(
            final long tookNs, final boolean isWhole, final ServerReport report, final long nowNs) {
        final LoopPool used = pool;
        final LentServer server = loan;
        state.remove(this);
        pool = null;
        loan = null;
        if (connection != null) {
            used.giveBack(connection, nowNs);
            connection = null;
        }
        proxy.borrowing.release(server, tookNs, isWhole, report, nowNs);
        if (used.pool.idleNs() == 0 && !server.isHeld()) {
            used.closeUnused(nowNs, 0);
        }
    }

    // ---- the request

    private void connect() {
        final Future<ServerConnection> opened = pool.open();
        opened.addListener(
                done -> {
                    final long nowNs = System.nanoTime();
                    if (!done.isSuccess()) {
                        onUnreachable(ServerDialer.explain(done.cause()), nowNs);
                        return;
                    }
                    connection = opened.getNow();
                    if (response.isClosed() || loan.isOver(nowNs)) {
                        connection.close();
                        release(ServerReport.NONE, nowNs);
                        response.fail(ProxyErrors.BAD_GATEWAY, ProxyErrors.LEASE);
                        endUnsent(nowNs);
                    } else {
                        send(nowNs);
                    }
                });
    }

    private void onUnreachable(final String why, final long nowNs) {
        final String url = pool.pool.address.url();
        final boolean isOnlyHere =
                proxy.borrowing.isOnlyUnreachableHere(loan)
                        && (pooled == null || pooled.mayUseWorker());
        release(ServerReport.UNREACHABLE, nowNs);
        endUnsent(nowNs);
        if (response.isClosed()) {
            return;
        }
        if (isOnlyHere) {
            leaveAllToWorkers(nowNs, "it cannot connect to " + url + ": " + why);
        } else if (++attempts < ATTEMPTS) {
            ask(nowNs);
        } else {
            response.fail(ProxyErrors.BAD_GATEWAY, "cannot connect: " + why);
        }
    }

    /** Ends the first attempt of a request whose second attempt on the same slot was not sent. */
    private void endUnsent(final long nowNs) {
        if (record.server != null) {
            call.onServed(sentNs, nowNs, "the server failed: it closed the connection");
            record.server = null;
        }
    }

    private void leaveAllToWorkers(final long nowNs, final String why) {
        if (proxy.borrowing.mayBorrow(call.lane().function(), nowNs)) {
            proxy.log.accept(
                    "passes the requests of "
                            + call.lane().function()
                            + " through workers for a minute, because "
                            + why);
        }
        proxy.borrowing.leaveToWorkers(call.lane().function(), UNREACHABLE_NS, nowNs);
        leaveToWorker();
    }

    private void send(final long nowNs) {
        final HttpRequest head =
                PassedHeads.requestOf(call, pool.pool, hasWholeBody, record.queuedNs);
        if (head == null) {
            connection.close();
            release(ServerReport.NONE, nowNs);
            response.fail(
                    ProxyErrors.BAD_REQUEST, "its path or its host is not valid for the server");
            return;
        }
        if (record.server == null) {
            call.onSent(nowNs - record.queuedNs, nowNs);
        }
        record.server = pool.pool.address.url();
        sentNs = nowNs;
        activeNs = nowNs;
        isSent = hasWholeBody;
        final ServerConnection used = connection;
        used.send(head, this);
        if (!hasWholeBody && used == connection) {
            if (request.body().length > 0) {
                used.write(new DefaultHttpContent(Unpooled.wrappedBuffer(request.body())));
            }
            used.flush();
            onWritable();
        }
    }

    @Override
    public void onRequestPart(final HttpContent part) {
        if (connection == null) {
            part.release();
            return;
        }
        record.requestBytes += part.content().readableBytes();
        isSent = part instanceof LastHttpContent;
        // Servers merge trailers into the headers, where they could pass for Berth's own.
        connection.write(
                isSent
                        ? new DefaultLastHttpContent(part.content(), EmptyHttpHeaders.INSTANCE)
                        : part);
        if (isSent) {
            activeNs = System.nanoTime();
        } else if (connection != null && !connection.isWritable()) {
            connection.flush();
            if (connection != null && !connection.isWritable()) {
                exchange.setPassing(false);
            }
        }
    }

    @Override
    public void onRequestPause() {
        if (connection != null) {
            activeNs = System.nanoTime();
            connection.flush();
        }
    }

    @Override
    public void onWritable() {
        if (connection != null && !response.isClosed()) {
            activeNs = System.nanoTime();
            exchange.setPassing(connection.isWritable());
        }
    }

    // ---- the response

    @Override
    public void onInterim(final HttpResponse head) {
        exchange.sendInterim(head.status(), PassedHeads.interimOf(head));
    }

    @Override
    public void onHead(final HttpResponse head) {
        activeNs = System.nanoTime();
        response.passHead(PassedHeads.responseOf(head, pool.pool), activeNs);
        if (!response.isFlowing() && !response.isClosed()) {
            connection.setReading(false);
        }
    }

    @Override
    public void onResponseBegun() {
        if (response.begin()) {
            if (pool == null && record.reason != null) {
                exchange.cutOff();
            } else {
                exchange.flush();
                onCallerWritable();
            }
            if (pool == null) {
                response.log(System.nanoTime());
            }
        }
    }

    @Override
    public void onContent(final HttpContent part) {
        record.responseBytes += part.content().readableBytes();
        if (readsResponse()) {
            pooled.onContent(part.content());
        }
        if (part instanceof LastHttpContent) {
            // The slot is free before the caller has its response, and can send the next request.
            endAtServer(true, response.status() >= 500, System.nanoTime());
        }
        response.pass(part);
        splice();
        if (isRelaying() && !exchange.isWritable()) {
            exchange.flush();
            if (isRelaying()) {
                connection.setReading(exchange.isWritable());
            }
        }
    }

    private void splice() {
        final Channel caller =
                isRelaying() && connection.maySplice() && !readsResponse()
                        ? exchange.flushToSocket()
                        : null;
        if (caller != null && isRelaying()) {
            record.responseBytes += connection.spliceTo(caller);
        }
    }

    private boolean readsResponse() {
        return pooled != null && pooled.readsResponse();
    }

    private boolean isRelaying() {
        return connection != null && response.isFlowing();
    }

    @Override
    public void onPause() {
        if (response.isFlowing()) {
            activeNs = System.nanoTime();
            exchange.flush();
        }
    }

    @Override
    public void onCallerWritable() {
        if (connection != null) {
            activeNs = System.nanoTime();
            connection.setReading(true);
        }
    }

    @Override
    public void onEnd() {}

    @Override
    public void onBroken(final String reason) {
        final long nowNs = System.nanoTime();
        if (isReused
                && response.status() == 0
                && hasWholeBody
                && RequestWriter.isSafe(HttpMethod.valueOf(request.method()))) {
            // The server may have closed the idle connection just as the request left.
            isReused = false;
            connection = null;
            connect();
        } else {
            response.fail(ProxyErrors.BAD_GATEWAY, "the server failed: " + reason);
            endAtServer(false, true, nowNs);
        }
    }

    // ---- the end

    private void endAtServer(final boolean isWhole, final boolean isError, final long nowNs) {
        release(nowNs - sentNs, isWhole, pool.pool.onResponse(isError, nowNs), nowNs);
        call.onServed(
                sentNs,
                nowNs,
                response.isClosed() && ProxyErrors.LEFT.equals(record.reason)
                        ? null
                        : record.reason);
        response.log(nowNs);
    }

    @Override
    public void onCallerLeft() {
        if (response.isClosed()) {
            return;
        }
        final long nowNs = System.nanoTime();
        if (pool == null && !response.isDecided() && askedNs != 0) {
            proxy.borrowing.withdraw(this, nowNs);
            record.queuedNs += nowNs - askedNs;
        }
        response.drop();
        if (pool != null || !response.isDecided()) {
            response.fail(ProxyErrors.CLIENT_CLOSED, ProxyErrors.LEFT);
        }
        abandon(nowNs);
    }

    private void abandon(final long nowNs) {
        response.log(nowNs);
        if (connection != null && abandoned == null) {
            abandoned =
                    new AbandonedRequest(
                            connection,
                            pool.pool.address.options().cancels(),
                            loan.timeoutNs(),
                            AbandonedRequest.LONGEST_WAIT_NS,
                            this::onAbandonedEnd);
        }
    }

    private void onAbandonedEnd(final AbandonedRequest.End end) {
        final long nowNs = System.nanoTime();
        final boolean isKnown =
                end != AbandonedRequest.End.STOPPED && end != AbandonedRequest.End.UNKNOWN;
        final boolean isFault = !ProxyErrors.LEFT.equals(record.reason);
        release(
                nowNs - sentNs,
                !isFault,
                isKnown
                        ? pool.pool.onResponse(end != AbandonedRequest.End.RESPONDED, nowNs)
                        : ServerReport.NONE,
                nowNs);
        call.onServed(sentNs, nowNs, isFault ? record.reason : null);
    }

    // ---- timeouts

    boolean isDue(final long nowNs) {
        return connection != null
                && (loan.isOver(nowNs) || abandoned == null && nowNs - activeNs >= limitNs());
    }

    private long limitNs() {
        final long timeoutNs = loan.timeoutNs();
        if (response.status() == 0) {
            return exchange.awaitsContinue() ? Math.min(CONTINUE_NS, timeoutNs) : timeoutNs;
        }
        final long idleNs = pool.pool.address.options().idleTimeout().toNanos();
        return idleNs != 0 ? idleNs : Math.max(IDLE_NS, timeoutNs);
    }

    void onDue(final long nowNs, final boolean isStopping) {
        if (connection == null) {
            return;
        }
        if (isStopping || loan.isOver(nowNs)) {
            if (abandoned != null) {
                abandoned.cancel();
            }
            connection.close();
            connection = null;
            response.fail(
                    ProxyErrors.BAD_GATEWAY,
                    isStopping ? "the front end has stopped" : ProxyErrors.LEASE);
            endUnknown(isStopping, nowNs);
        } else if (response.status() == 0 && exchange.awaitsContinue()) {
            activeNs = nowNs;
            exchange.sendContinue();
        } else {
            final boolean isCallerSlow =
                    response.status() == 0 && !isSent && connection.isWritable();
            response.fail(
                    isCallerSlow ? ProxyErrors.REQUEST_TIMEOUT : ProxyErrors.GATEWAY_TIMEOUT,
                    isCallerSlow
                            ? "the caller sent no more of its body in time"
                            : response.status() == 0
                                    ? ProxyErrors.NO_RESPONSE
                                    : ProxyErrors.SILENCE);
            abandon(nowNs);
        }
    }

    private void endUnknown(final boolean isStopping, final long nowNs) {
        call.onServed(sentNs, nowNs, record.reason);
        response.log(nowNs);
        if (isStopping) {
            // Nothing shows that the server is done, so the slot stays taken until its loan
            // expires.
            state.remove(this);
        } else {
            // The server needs as long to notice as the balancer would have allowed it.
            state.loop.schedule(
                    () -> release(nowNs - sentNs, false, ServerReport.NONE, System.nanoTime()),
                    MARGIN_NS,
                    TimeUnit.NANOSECONDS);
        }
    }
}
