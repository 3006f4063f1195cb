package io.berth.worker.process;

import com.amazonaws.DefaultRequest;
import com.amazonaws.handlers.HandlerChainFactory;
import com.amazonaws.handlers.HandlerContextKey;
import java.lang.reflect.Proxy;
import java.net.URI;
import software.amazon.awssdk.core.interceptor.ClasspathInterceptorChainFactory;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.interceptor.SdkExecutionAttribute;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** A Java function that shows what the hooks, as each SDK finds them, make of two requests. */
public final class OldSdkProbe {
    public String handle(final Object event) {
        final DefaultRequest<Object> first = new DefaultRequest<>("AmazonSQS");
        first.setEndpoint(URI.create("https://sqs.us-east-1.amazonaws.com"));
        first.addHandlerContext(HandlerContextKey.SERVICE_ID, "SQS");
        new HandlerChainFactory().getGlobalHandlers().forEach(hook -> hook.beforeRequest(first));

        SdkHttpRequest second =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.GET)
                        .uri(URI.create("https://files.s3.eu-west-1.amazonaws.com/a"))
                        .build();
        final ExecutionAttributes attributes =
                new ExecutionAttributes().putAttribute(SdkExecutionAttribute.SERVICE_NAME, "S3");
        for (final ExecutionInterceptor hook :
                new ClasspathInterceptorChainFactory().getGlobalInterceptors()) {
            final SdkHttpRequest before = second;
            final Object context =
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Context.ModifyHttpRequest.class},
                            (proxy, method, arguments) -> before);
            second = hook.modifyHttpRequest((Context.ModifyHttpRequest) context, attributes);
        }
        return first.getEndpoint() + " " + second.getUri();
    }
}
