package io.berth.front.lambda;

import io.berth.catalog.Catalog;
import io.berth.config.ProcessProperties;
import io.berth.events.EventClient;
import io.berth.events.billing.FrontEndUsage;
import io.berth.front.FrontExtension;
import io.berth.front.control.CodeDetails;
import io.berth.front.control.ControlPlane;
import io.berth.front.control.ImageImports;
import io.berth.front.events.AsyncInvoke;
import io.berth.front.events.EventApi;
import io.berth.front.figures.ServerMeter;
import io.berth.front.http.Routes;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.logs.ClusterLogs;
import io.berth.front.logs.LogsRoutes;
import io.berth.front.misdirected.OtherService;
import io.berth.front.page.DetailsRoute;
import io.berth.front.page.PageRoutes;
import io.berth.front.sts.StsRoutes;
import io.berth.functions.LambdaCatalog;
import io.berth.image.Registries;
import io.berth.image.RegistrySettings;

/**
 * Adds Lambda's API, events, CloudWatch Logs, STS and their views in the console to a front end.
 */
public final class LambdaExtension implements FrontExtension {
    private final RegistrySettings registries;

    public LambdaExtension() {
        this(RegistrySettings.NONE);
    }

    private LambdaExtension(final RegistrySettings registries) {
        this.registries = registries;
    }

    @Override
    public FrontExtension configured(final ProcessProperties properties) {
        return new LambdaExtension(RegistrySettings.read(properties));
    }

    @Override
    public Platform start(final Parts parts) {
        return new Running(
                parts,
                LambdaCatalog.of(parts.catalog()).events.store,
                new ImageImports(parts.catalog(), new Registries(registries), parts.log()));
    }

    private record Running(Parts parts, EventClient store, ImageImports imports)
            implements Platform {
        @Override
        public void addTo(final Routes routes) {
            final Catalog catalog = parts.catalog();
            final EventApi ofEvents = new EventApi(store, catalog::has);
            new ControlPlane(catalog, parts.directory(), parts.log())
                    .addTo(routes, ofEvents, imports);
            ofEvents.addTo(routes);
            StsRoutes.addTo(routes);
            new LogsRoutes(
                            new ClusterLogs(parts.nodes().get()),
                            parts.directory().functions()::names)
                    .addTo(routes);
            new PlatformPage(parts.nodes().get(), catalog.storage).addTo(routes);
            routes.refuse(OtherService.REQUESTS);
        }

        @Override
        public InvokeRoutes.EventHandler events() {
            return new AsyncInvoke(store::submit, parts.invoker());
        }

        @Override
        public DetailsRoute.Code code() {
            return new CodeDetails(parts.catalog());
        }

        @Override
        public PageRoutes.StoreMembers storeMembers() {
            return new StoreSurvey(parts.nodes().get())::ask;
        }

        @Override
        public ServerMeter.Sink usage() {
            final EventClient quick = LambdaCatalog.of(parts.catalog()).events.quick;
            return new FrontEndUsage(quick.usage()::report, parts.log())::add;
        }

        @Override
        public void close() {
            imports.close();
        }
    }
}
