package io.berth.client.protocol;

import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.ClientGoodbyeDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.HeldCallsDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.InvokeWithDecoder;
import io.berth.schemas.protocol.ListHomesDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.QueryWorkerDecoder;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.ResolveRouteDecoder;
import io.berth.wire.StructureCheck;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes what a client says to the balancer. */
public abstract class DecodingOutput implements ClientOutput {
    /** What each HeldCalls said. */
    final List<Long> heldCalls = new ArrayList<>();

    int demands;
    int workerQueries;

    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    @Override
    public final boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        if (StructureCheck.OK != structure.check(message, 0, length)) {
            throw new AssertionError("a message that is not sound");
        }
        final int templateId = header.wrap(message, 0).templateId();
        return switch (templateId) {
            case ClientHelloDecoder.TEMPLATE_ID ->
                    onHello(new ClientHelloDecoder().wrapAndApplyHeader(message, 0, header));
            case InvokeDecoder.TEMPLATE_ID ->
                    onInvoke(new InvokeDecoder().wrapAndApplyHeader(message, 0, header));
            case CancelDecoder.TEMPLATE_ID ->
                    onCancel(new CancelDecoder().wrapAndApplyHeader(message, 0, header));
            case ReleaseDecoder.TEMPLATE_ID ->
                    onRelease(new ReleaseDecoder().wrapAndApplyHeader(message, 0, header));
            case ClientResyncDecoder.TEMPLATE_ID ->
                    onResync(new ClientResyncDecoder().wrapAndApplyHeader(message, 0, header));
            case ResolveFunctionDecoder.TEMPLATE_ID ->
                    onResolve(new ResolveFunctionDecoder().wrapAndApplyHeader(message, 0, header));
            case ResolveRouteDecoder.TEMPLATE_ID ->
                    onResolveRoute(
                            new ResolveRouteDecoder().wrapAndApplyHeader(message, 0, header));
            case ClientGoodbyeDecoder.TEMPLATE_ID ->
                    onGoodbye(new ClientGoodbyeDecoder().wrapAndApplyHeader(message, 0, header));
            case HeldCallsDecoder.TEMPLATE_ID ->
                    isTaken()
                            && heldCalls.add(
                                    new HeldCallsDecoder()
                                            .wrapAndApplyHeader(message, 0, header)
                                            .calls());
            case InvokeWithDecoder.TEMPLATE_ID ->
                    onInvokeWith(new InvokeWithDecoder().wrapAndApplyHeader(message, 0, header));
            case ListHomesDecoder.TEMPLATE_ID ->
                    onListHomes(new ListHomesDecoder().wrapAndApplyHeader(message, 0, header));
            case QueryWorkerDecoder.TEMPLATE_ID -> isTaken() && ++workerQueries > 0;
            case DemandDecoder.TEMPLATE_ID -> isTaken() && ++demands > 0;
            default -> throw new AssertionError("no message of a client: " + templateId);
        };
    }

    protected abstract boolean onHello(ClientHelloDecoder message);

    protected abstract boolean onInvoke(InvokeDecoder message);

    protected boolean onInvokeWith(final InvokeWithDecoder message) {
        return isTaken();
    }

    protected boolean onListHomes(final ListHomesDecoder message) {
        return isTaken();
    }

    protected boolean onCancel(final CancelDecoder message) {
        return isTaken();
    }

    protected boolean onRelease(final ReleaseDecoder message) {
        return isTaken();
    }

    protected boolean onResync(final ClientResyncDecoder message) {
        return isTaken();
    }

    protected boolean onResolve(final ResolveFunctionDecoder message) {
        return isTaken();
    }

    protected boolean onResolveRoute(final ResolveRouteDecoder message) {
        return isTaken();
    }

    protected boolean onGoodbye(final ClientGoodbyeDecoder message) {
        return isTaken();
    }

    /** Whether the transport takes what nobody looks at. */
    protected boolean isTaken() {
        return true;
    }
}
