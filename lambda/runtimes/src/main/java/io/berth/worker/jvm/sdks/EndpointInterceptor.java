package io.berth.worker.jvm.sdks;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Redirects the requests of version 2, before they are signed. */
public final class EndpointInterceptor implements ExecutionInterceptor {
    /** From version 2.18, the service's rules choose the host again after all other hooks. */
    @Override
    @SuppressWarnings("deprecation") // The old versions have only these attributes.
    public void beforeExecution(
            final Context.BeforeExecution context, final ExecutionAttributes attributes) {
        try {
            final URI own = attributes.getAttribute(SdkExecutionAttribute.CLIENT_ENDPOINT);
            final String service = attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME);
            final URI url =
                    own == null ? null : EndpointVariables.replacing(own.getHost(), service);
            if (url != null) {
                attributes.putAttribute(
                        SdkExecutionAttribute.CLIENT_ENDPOINT,
                        "S3".equals(service) ? withAddress(url) : url);
                attributes.putAttribute(SdkExecutionAttribute.ENDPOINT_OVERRIDDEN, true);
            }
        } catch (final NoSuchFieldError ignored) {
            // A version without these attributes has no rules either.
        }
    }

    /** The rules of S3 put the bucket into the path only if the host is an address. */
    private static URI withAddress(final URI url) {
        try {
            return url.getScheme().equals("https")
                    ? url
                    : new URI(
                            "http",
                            null,
                            InetAddress.getByName(url.getHost()).getHostAddress(),
                            url.getPort(),
                            url.getPath(),
                            null,
                            null);
        } catch (final UnknownHostException | URISyntaxException reportedByTheRequest) {
            return url;
        }
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(
            final Context.ModifyHttpRequest context, final ExecutionAttributes attributes) {
        final SdkHttpRequest request = context.httpRequest();
        final URI url =
                EndpointVariables.replacing(
                        request.host(),
                        attributes.getAttribute(SdkExecutionAttribute.SERVICE_NAME));
        return url == null
                ? request
                : request.toBuilder()
                        .protocol(url.getScheme())
                        .host(url.getHost())
                        .port(url.getPort() < 0 ? null : url.getPort())
                        .encodedPath(url.getRawPath() + request.encodedPath())
                        .build();
    }
}
