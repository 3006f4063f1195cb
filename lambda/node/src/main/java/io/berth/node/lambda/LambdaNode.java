package io.berth.node.lambda;

import io.berth.cluster.ServiceWindow;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogScan;
import io.berth.node.NodeExtension;
import io.berth.node.control.ControlServer;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.registry.node.OwnNode;
import io.berth.requests.FunctionCapacity;
import io.berth.requests.ImageRequest;
import io.berth.requests.ProvisionedMemory;
import io.berth.requests.RuntimeInventory;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Serves logs, secrets, runtimes, images and the event store's queries, and sends code hints. */
public final class LambdaNode implements NodeExtension {
    private OwnNode node;
    private HintSender hints;

    @Override
    public void open(
            final NodeConfiguration configuration,
            final ControlServer control,
            final Consumer<String> log) {
        node = new OwnNode(configuration, log);
    }

    @Override
    public void serve(final GroupContext context, final ControlServer control) {
        node.onStart(context);
        new SecretRoutes(node).addTo(control);
        final ServiceWindow window = context.window();
        final ClusterLogsRoute logs = new ClusterLogsRoute(window);
        control.route(LogQuery.PATH, logs);
        control.route(LogScan.PATH, logs::serveScan);
        final CapacityRoute capacity = new CapacityRoute(window);
        control.route(FunctionCapacity.PATH, capacity);
        control.route(FunctionCapacity.MANIFEST_PATH, capacity::serveManifest);
        control.route(FunctionCapacity.DOCUMENTS_PATH, capacity::serveDocuments);
        final RuntimesRoute runtimes = new RuntimesRoute(window);
        control.route(RuntimeInventory.PATH, runtimes);
        control.route(ImageRequest.PATH, runtimes::serveImage);
        control.route(ProvisionedMemory.PATH, capacity::serveProvisioned);
        hints = new HintSender(window, context.code().orElseThrow().store()).start();
    }

    @Override
    public void close() {
        CloseHelper.quietClose(hints);
    }
}
