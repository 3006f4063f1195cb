package io.berth.front.proxy;

import io.berth.front.http.CallEnding;
import io.berth.front.http.Exchange;
import io.berth.front.http.PassRecord;
import io.berth.front.http.Response;
import io.netty.handler.codec.http.HttpContent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What the caller of a {@link ProxiedRequest} gets: the server's response, or an error in its
 * place. Runs on the event loop of the caller's connection.
 */
final class PassedResponse {
    private final PassedCall call;
    private final Exchange exchange;
    private final PassRecord record;

    /** Null until the server's head has arrived. */
    private Response head;

    private long headNs;
    private CompletableFuture<CallEnding> ending;

    /** What has arrived before the head was accepted on another thread; null afterwards. */
    private List<HttpContent> early;

    private boolean isDecided;
    private boolean isBegun;
    private boolean isClosed;
    private boolean isLogged;

    PassedResponse(final PassedCall call, final PassRecord record) {
        this.call = call;
        this.record = record;
        exchange = call.request().exchange();
    }

    /** Returns the server's status, or 0 until its head has arrived. */
    int status() {
        return head == null ? 0 : head.status();
    }

    boolean isDecided() {
        return isDecided;
    }

    /** Returns whether the caller gets nothing more from the server. */
    boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the caller has the head, and its body may follow. */
    boolean isFlowing() {
        return isBegun && !isClosed;
    }

    /** Takes the right to respond, and returns false if it is taken already. */
    boolean decide() {
        final boolean isFirst = !isDecided;
        isDecided = true;
        return isFirst;
    }

    void passHead(final Response response, final long nowNs) {
        head = response;
        headNs = nowNs;
        isDecided = true;
        ending = new CompletableFuture<>();
        call.request().servedBy(0, 0, ending);
        call.respond(head);
        early = isBegun || isClosed ? null : new ArrayList<>();
    }

    /** Passes on what has waited for the head. Returns false if there was no such wait. */
    boolean begin() {
        isBegun = true;
        final List<HttpContent> parts = early;
        early = null;
        if (parts != null) {
            parts.forEach(exchange::write);
        }
        return parts != null;
    }

    void pass(final HttpContent part) {
        if (early != null) {
            early.add(part.retain());
        } else if (!isClosed) {
            exchange.write(part.retain());
        }
    }

    /** Responds with an error, or cuts the response off. */
    void fail(final int status, final String reason) {
        record.reason = record.reason == null ? reason : record.reason;
        if (decide()) {
            isClosed = true;
            if (status != ProxyErrors.CLIENT_CLOSED && record.server != null) {
                call.request().servedBy(0, 0, CallEnding.FAILED.known());
            }
            call.respond(ProxyErrors.responseOf(status));
        } else if (isFlowing()) {
            isClosed = true;
            exchange.cutOff();
        }
    }

    /** Drops what a caller who has left would have got. */
    void drop() {
        if (early != null) {
            early.forEach(HttpContent::release);
            early = null;
        }
        isClosed = isDecided;
    }

    /** Counts and logs the server's response, once the caller has all that it will get. */
    void log(final long nowNs) {
        if (head != null && early == null && !isLogged) {
            isLogged = true;
            ending.complete(
                    record.reason == null || ProxyErrors.LEFT.equals(record.reason)
                            ? CallEnding.RETURNED
                            : CallEnding.FAILED);
            record.totalNs = nowNs - exchange.beganNs();
            if (isBegun) {
                exchange.log(head, headNs - exchange.beganNs());
            }
        }
    }
}
