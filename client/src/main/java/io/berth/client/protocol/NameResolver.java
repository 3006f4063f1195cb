package io.berth.client.protocol;

import io.berth.schemas.protocol.FunctionResolvedDecoder;
import io.berth.schemas.protocol.FunctionRouteDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ResolveFunctionEncoder;
import io.berth.schemas.protocol.ResolveRouteEncoder;
import io.berth.schemas.protocol.RoutesChangedDecoder;
import org.agrona.DirectBuffer;

/** Resolves function names through the cluster and resumes the calls that wait for them. */
final class NameResolver {
    private static final int UNRESOLVED_FACTOR = 4;

    private final ClientCore core;
    private final CallCompleter completer;
    private final BookedRuns booked;
    private final ResolveFunctionEncoder resolve = new ResolveFunctionEncoder();
    private final ResolveRouteEncoder resolveRoute = new ResolveRouteEncoder();
    private final FunctionResolvedDecoder resolved = new FunctionResolvedDecoder();
    private final FunctionRouteDecoder route = new FunctionRouteDecoder();
    private final RoutesChangedDecoder changed = new RoutesChangedDecoder();

    NameResolver(final ClientCore core, final CallCompleter completer, final BookedRuns booked) {
        this.core = core;
        this.completer = completer;
        this.booked = booked;
    }

    void ask(final long nowNs, final FunctionNames.Entry entry) {
        if (entry.askAtNs == Alarm.NEVER) {
            entry.askAtNs = nowNs;
            entry.delayNs = core.settings.resendNs();
        }
        pollFunction(nowNs, entry);
    }

    /** Routes a call by a resolved name, and refreshes a stale alias in the background. */
    void route(final long nowNs, final FunctionNames.Entry entry, final Call call) {
        entry.route(call);
        if (nowNs >= entry.staleAtNs && entry.askAtNs == Alarm.NEVER && !core.leader.hasPolicy()) {
            ask(nowNs, entry);
        }
    }

    /** Handles a FunctionResolved, FunctionRoute or RoutesChanged message. */
    void onMessage(final long nowNs, final MessageHeaderDecoder header) {
        final DirectBuffer buffer = header.buffer();
        final int offset = header.offset();
        if (header.templateId() == FunctionResolvedDecoder.TEMPLATE_ID) {
            resolved.wrapAndApplyHeader(buffer, offset, header);
            if (core.session.accept(nowNs, resolved.term(), resolved.egressNumber())) {
                onResolved(
                        nowNs,
                        core.functions.findAsked(resolved.correlationId()),
                        resolved.reason(),
                        resolved.functionId());
            }
        } else if (header.templateId() == FunctionRouteDecoder.TEMPLATE_ID) {
            route.wrapAndApplyHeader(buffer, offset, header);
            if (core.session.accept(nowNs, route.term(), route.egressNumber())) {
                onRoute(nowNs);
            }
        } else {
            changed.wrapAndApplyHeader(buffer, offset, header);
            if (core.session.accept(nowNs, changed.term(), changed.egressNumber())) {
                doubtAliases(nowNs, changed.functionId());
            }
        }
        core.session.arm(core.alarm);
    }

    private void onRoute(final long nowNs) {
        final FunctionNames.Entry entry = core.functions.findAsked(route.correlationId());
        if (entry != null && route.reason() == RejectReason.NONE) {
            entry.take(nowNs, route, core.jitter);
        }
        onResolved(nowNs, entry, route.reason(), route.functionId());
    }

    private void onResolved(
            final long nowNs,
            final FunctionNames.Entry entry,
            final RejectReason reason,
            final long functionId) {
        if (entry == null) {
            core.counters.ignored++;
        } else if (reason == RejectReason.NOT_INITIALISED || reason == RejectReason.INTERNAL) {
            entry.askAtNs = nowNs + UNRESOLVED_FACTOR * core.settings.resendNs();
            core.alarm.at(entry.askAtNs);
        } else {
            entry.askAtNs = Alarm.NEVER;
            entry.resolved = reason == RejectReason.NONE;
            entry.functionId = entry.resolved ? functionId : 0;
            moveResolved(nowNs, entry, reason);
        }
    }

    private void moveResolved(
            final long nowNs, final FunctionNames.Entry entry, final RejectReason reason) {
        for (int i = 0; i < core.calls.used(); i++) {
            final Call call = core.calls.at(i);
            if (call.state == Call.State.RESOLVING
                    && call.request.functionHandle() == entry.handle) {
                if (entry.resolved) {
                    entry.route(call);
                    booked.queue(nowNs, call);
                } else {
                    completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.of(reason));
                }
            }
        }
    }

    void poll(final long nowNs) {
        for (int i = 0; i < core.functions.size(); i++) {
            pollFunction(nowNs, core.functions.find(i));
        }
    }

    private void pollFunction(final long nowNs, final FunctionNames.Entry entry) {
        if (entry.askAtNs == Alarm.NEVER || !core.session.isReady()) {
            return;
        }
        if (nowNs >= entry.askAtNs && askFor(entry)) {
            core.session.asked(nowNs);
            entry.askAtNs = nowNs + entry.delayNs;
            entry.delayNs = Math.min(2 * entry.delayNs, core.settings.resendMaxNs());
        }
        core.alarm.at(entry.askAtNs);
    }

    private boolean askFor(final FunctionNames.Entry entry) {
        if (core.session.knowsBookings() && entry.name.indexOf(':') >= 0) {
            resolveRoute
                    .wrapAndApplyHeader(core.buffer, 0, core.header)
                    .correlationId(entry.correlationId())
                    .tenant(entry.tenant)
                    .name(entry.name);
            return core.ask(resolveRoute.encodedLength());
        }
        resolve.wrapAndApplyHeader(core.buffer, 0, core.header)
                .correlationId(entry.correlationId())
                .tenant(entry.tenant)
                .name(entry.name);
        return core.ask(resolve.encodedLength());
    }

    /** Resolves the name once more, because the function may have been deleted and recreated. */
    boolean resolveAgain(final long nowNs, final Call call) {
        final FunctionNames.Entry entry = core.functions.find(call.request.functionHandle());
        if (entry == null
                || call.resolvedAgain
                || call.cancelRequested
                || nowNs >= call.beginByNs) {
            return false;
        }
        if (entry.leadsTo(call.functionId)) {
            core.functions.forget(entry);
        }
        call.resolvedAgain = true;
        call.slot = null;
        call.functionId = 0;
        core.calls.move(call, Call.State.RESOLVING);
        if (entry.resolved) {
            entry.route(call);
            booked.queue(nowNs, call);
        } else if (entry.askAtNs == Alarm.NEVER) {
            entry.askAtNs = nowNs;
            entry.delayNs = core.settings.resendNs();
            core.alarm.at(nowNs);
        }
        return true;
    }

    /**
     * Invalidates the aliases of a function that has changed, or all aliases if the id is 0 because
     * a notice may have been lost. Under an outage policy they are resolved again at once, and
     * those not known to have changed serve meanwhile.
     */
    void doubtAliases(final long nowNs, final long functionId) {
        for (int i = 0; i < core.functions.size(); i++) {
            final FunctionNames.Entry entry = core.functions.find(i);
            if (entry.resolved
                    && entry.aliasOf != 0
                    && (functionId == 0 || functionId == entry.aliasOf)) {
                if (functionId != 0 || !core.leader.hasPolicy()) {
                    core.functions.forget(entry);
                }
                if (core.leader.hasPolicy()) {
                    ask(nowNs, entry);
                }
            }
        }
    }
}
