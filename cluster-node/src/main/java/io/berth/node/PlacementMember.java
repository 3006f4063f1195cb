package io.berth.node;

import io.berth.cluster.AuditPage;
import io.berth.cluster.ServiceWindow;
import io.berth.control.NodeHealth;
import io.berth.control.RecentCalls;
import io.berth.control.activity.ActivityQuery;
import io.berth.logs.LogNote;
import io.berth.metrics.Samples;
import io.berth.node.control.ActivityRoute;
import io.berth.node.control.AttemptRoute;
import io.berth.node.control.AuditRoute;
import io.berth.node.control.ControlServer;
import io.berth.node.control.FunctionsRoute;
import io.berth.node.control.HealthRoute;
import io.berth.node.control.LogNoteRoute;
import io.berth.node.control.RecentCallsRoute;
import io.berth.node.control.ServersRoute;
import io.berth.node.control.TenantRoute;
import io.berth.node.group.GroupContext;
import io.berth.node.group.GroupMember;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.repair.ExternalState;
import io.berth.node.storage.CodeKeeper;
import io.berth.repeat.AttemptQuery;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A node of the placement cluster, with its control routes and metrics. */
final class PlacementMember implements GroupMember {
    private final NodeConfiguration configuration;
    private final NodeMonitor monitor;
    private final List<NodeExtension> extensions = new CopyOnWriteArrayList<>();
    private final Consumer<PlacementContext> customiser;

    PlacementMember(
            final NodeConfiguration configuration, final Consumer<PlacementContext> customiser) {
        this.configuration = configuration;
        this.customiser = customiser;
        monitor = new NodeMonitor(configuration);
    }

    @Override
    public NodeConfiguration configuration() {
        return configuration;
    }

    @Override
    public NodeAccess access(final Consumer<String> log) {
        return new NodeAccess(configuration, log);
    }

    @Override
    public ExternalState externalState(final Consumer<String> log) {
        return ExternalState.NONE;
    }

    @Override
    public GroupContext newContext() {
        final PlacementContext context = new PlacementContext(configuration);
        customiser.accept(context);
        return context;
    }

    @Override
    public void open(final ControlServer control, final Consumer<String> log) {
        ServiceLoader.load(NodeExtension.class).forEach(extensions::add);
        extensions.forEach(extension -> extension.open(configuration, control, log));
    }

    @Override
    public void serve(final GroupContext context, final ControlServer control) {
        final CodeKeeper code = context.code().orElseThrow();
        final ServiceWindow window = context.window();
        control.serveCode(code);
        control.route(LogNote.PATH, new LogNoteRoute(window));
        control.route(FunctionsRoute.PATH, new FunctionsRoute(window, code.store()));
        control.route(TenantRoute.PATH, new TenantRoute(configuration, window));
        control.route(ServersRoute.PATH, new ServersRoute(window));
        control.route(RecentCalls.PATH, new RecentCallsRoute(window));
        control.route(NodeHealth.PATH, new HealthRoute(configuration, window));
        control.route(AttemptQuery.PATH, new AttemptRoute(window, control::isSettled));
        control.route(AuditPage.PATH, new AuditRoute(context));
        control.route(ActivityQuery.PATH, new ActivityRoute(window));
        control.route(NodeAccess.LIST_PATH, context.access()::serveList);
        extensions.forEach(extension -> extension.serve(context, control));
        control.admitBy(context.access());
        monitor.watch(context.integrity(), code);
        monitor.watch(window);
        control.watch(window);
    }

    @Override
    public void stop() {
        monitor.watch(null);
        close();
    }

    @Override
    public void close() {
        extensions.forEach(NodeExtension::close);
        extensions.clear();
    }

    @Override
    public String whyNotLive() {
        return monitor.whyNotLive();
    }

    @Override
    public String whyNotReady() {
        return monitor.whyNotReady();
    }

    @Override
    public void collect(final Samples samples) {
        monitor.collect(samples);
        extensions.forEach(extension -> extension.collect(samples));
    }
}
