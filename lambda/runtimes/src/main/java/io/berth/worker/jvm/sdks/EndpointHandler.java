package io.berth.worker.jvm.sdks;

import com.amazonaws.Request;
import com.amazonaws.handlers.HandlerContextKey;
import com.amazonaws.handlers.RequestHandler2;
import java.net.URI;

/** Redirects the requests of version 1, before they are signed. */
public final class EndpointHandler extends RequestHandler2 {
    @Override
    public void beforeRequest(final Request<?> request) {
        final URI url =
                EndpointVariables.replacing(
                        String.valueOf(request.getEndpoint().getHost()),
                        request.getHandlerContext(HandlerContextKey.SERVICE_ID));
        if (url != null) {
            request.setEndpoint(url);
        }
    }
}
