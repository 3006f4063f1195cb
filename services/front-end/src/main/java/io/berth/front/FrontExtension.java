package io.berth.front;

import io.berth.catalog.Catalog;
import io.berth.config.ProcessProperties;
import io.berth.control.AnyNode;
import io.berth.front.directory.FunctionDirectory;
import io.berth.front.figures.ServerMeter;
import io.berth.front.http.Routes;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.RecursionGuard;
import io.berth.front.page.DetailsRoute;
import io.berth.front.page.PageRoutes;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Adds the Lambda platform to a front end. The {@link ServiceLoader} finds it if it is installed.
 * Implementations are immutable.
 */
public interface FrontExtension {
    /** Returns the installed platform, or a stand-in that says which package has it. */
    static FrontExtension installed() {
        return ServiceLoader.load(FrontExtension.class).findFirst().orElseGet(NoPlatform::new);
    }

    /**
     * Returns this extension with its settings.
     *
     * @throws io.berth.config.ConfigurationException if one is invalid.
     */
    FrontExtension configured(ProcessProperties properties);

    /** Creates the platform's part of one front end, without connecting to anything. */
    Platform start(Parts parts);

    /**
     * What the platform uses of a front end.
     *
     * @param nodes returns a new client of the nodes' control services.
     */
    record Parts(
            Catalog catalog,
            FunctionDirectory directory,
            RecursionGuard invoker,
            Supplier<AnyNode> nodes,
            Consumer<String> log) {}

    /** The platform's part of a running front end. Thread-safe. */
    interface Platform extends AutoCloseable {
        /** Adds routes, which come after those of calls and before those of the console. */
        void addTo(Routes routes);

        InvokeRoutes.EventHandler events();

        DetailsRoute.Code code();

        PageRoutes.StoreMembers storeMembers();

        /** Returns what records the usage of attached servers. It outlives {@link #close}. */
        default ServerMeter.Sink usage() {
            return (batch, isLast) -> {};
        }

        @Override
        void close();
    }
}
