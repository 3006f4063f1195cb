package io.berth.embedded;

import io.berth.client.BerthClient;
import io.berth.client.FunctionCaller;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that supplies parameters of the types {@link EmbeddedCluster}, {@link
 * BerthClient} and {@link FunctionCaller}.
 *
 * <p>Each test gets a new cluster. If a {@code BeforeAll} method or the constructor takes one of
 * these parameters, all tests of the class share that cluster instead.
 */
public final class BerthExtension
        implements ParameterResolver, AfterEachCallback, AfterAllCallback {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(BerthExtension.class);
    private static final Set<Class<?>> TYPES =
            Set.of(EmbeddedCluster.class, BerthClient.class, FunctionCaller.class);

    /** JUnit creates the extension. */
    public BerthExtension() {}

    @Override
    public boolean supportsParameter(
            final ParameterContext parameter, final ExtensionContext context) {
        return TYPES.contains(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(
            final ParameterContext parameter, final ExtensionContext context) {
        final ExtensionContext.Store store = context.getStore(NAMESPACE);
        EmbeddedCluster cluster = store.get(NAMESPACE, EmbeddedCluster.class);
        if (cluster == null) {
            cluster = EmbeddedCluster.start();
            store.put(NAMESPACE, cluster);
        }
        return parameter.getParameter().getType() == EmbeddedCluster.class
                ? cluster
                : cluster.client();
    }

    @Override
    public void afterEach(final ExtensionContext context) {
        closeOwn(context);
    }

    @Override
    public void afterAll(final ExtensionContext context) {
        closeOwn(context);
    }

    /**
     * JUnit closes a store's values only from version 5.13 on. A removal ignores the parents'
     * stores.
     */
    private static void closeOwn(final ExtensionContext context) {
        final EmbeddedCluster cluster =
                context.getStore(NAMESPACE).remove(NAMESPACE, EmbeddedCluster.class);
        if (cluster != null) {
            cluster.close();
        }
    }
}
