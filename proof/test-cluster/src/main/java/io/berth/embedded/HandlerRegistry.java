package io.berth.embedded;

import io.berth.worker.function.FunctionHandler;
import io.berth.worker.sandbox.HandlerSource;
import io.berth.worker.sandbox.SandboxSpec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Gives a worker the handlers of a test, in place of jars. Thread-safe. */
final class HandlerRegistry implements HandlerSource {
    private final Map<String, Code> byReference = new ConcurrentHashMap<>();
    private final AtomicInteger count = new AtomicInteger();

    private record Supplied(
            ClassLoader load,
            Supplier<? extends FunctionHandler> handler,
            Map<String, String> environment)
            implements Code {
        @Override
        public FunctionHandler newHandler() {
            return handler.get();
        }

        @Override
        public void close() {
            // The class loader belongs to the test.
        }
    }

    /** Returns a new code reference, so that a replaced function gets new sandboxes. */
    String add(
            final Supplier<? extends FunctionHandler> handler,
            final Map<String, String> environment) {
        final String reference = "embedded#" + count.incrementAndGet();
        byReference.put(
                reference,
                new Supplied(
                        Thread.currentThread().getContextClassLoader(),
                        handler,
                        Map.copyOf(environment)));
        return reference;
    }

    @Override
    public Code open(final SandboxSpec spec, final String tenant) {
        final Code code = byReference.get(spec.code());
        if (code == null) {
            throw new IllegalArgumentException(
                    "an embedded cluster runs only the handlers of EmbeddedCluster.deploy");
        }
        return code;
    }
}
