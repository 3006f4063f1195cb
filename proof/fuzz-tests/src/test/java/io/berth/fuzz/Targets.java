package io.berth.fuzz;

import io.berth.isolation.VmReportsTarget;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Every decoder that takes bytes from elsewhere. */
enum Targets {
    NODE_MESSAGE(
            NodeMessageTarget.class, NodeMessageTarget::fuzzerTestOneInput, Seeds::nodeMessages),
    NODE(NodeTarget.class, NodeTarget::fuzzerTestOneInput, Seeds::node),
    CLIENT(ClientTarget.class, ClientTarget::fuzzerTestOneInput, Seeds::client),
    WORKER(WorkerTarget.class, WorkerTarget::fuzzerTestOneInput, Seeds::worker),
    TRANSFER(TransferTarget.class, TransferTarget::fuzzerTestOneInput, TransferTarget::seeds),
    ADMIN_ANSWER(
            AdminAnswerTarget.class, AdminAnswerTarget::fuzzerTestOneInput, Seeds::adminAnswers),
    FRAGMENT(FragmentTarget.class, FragmentTarget::fuzzerTestOneInput, Seeds::fragments),
    LINK_FRAME(LinkFrameTarget.class, LinkFrameTarget::fuzzerTestOneInput, LinkFrameTarget::seeds),
    SNAPSHOT(SnapshotTarget.class, SnapshotTarget::fuzzerTestOneInput, Seeds::snapshots),
    TRACE(TraceTarget.class, TraceTarget::fuzzerTestOneInput, Seeds::traces),
    CONFIGURATION(
            ConfigurationTarget.class,
            ConfigurationTarget::fuzzerTestOneInput,
            Seeds::configurations),
    URL_ANSWER(UrlAnswerTarget.class, UrlAnswerTarget::fuzzerTestOneInput, UrlAnswerTarget::seeds),
    TRACE_CONTEXT(
            TraceContextTarget.class,
            TraceContextTarget::fuzzerTestOneInput,
            TraceContextTarget::seeds),
    LOG_FILE(LogFileTarget.class, LogFileTarget::fuzzerTestOneInput, LogFileTarget::seeds),
    LOG_FILTER(LogFilterTarget.class, LogFilterTarget::fuzzerTestOneInput, LogFilterTarget::seeds),
    ROUTES(RoutesTarget.class, RoutesTarget::fuzzerTestOneInput, RoutesTarget::seeds),
    MODEL_REQUEST(
            ModelRequestTarget.class,
            ModelRequestTarget::fuzzerTestOneInput,
            ModelRequestTarget::seeds),
    POOL_FILE(PoolFileTarget.class, PoolFileTarget::fuzzerTestOneInput, PoolFileTarget::seeds),
    TEMPLATE(TemplateTarget.class, TemplateTarget::fuzzerTestOneInput, TemplateTarget::seeds),
    VM_REPORTS(VmReportsTarget.class, VmReportsTarget::fuzzerTestOneInput, VmReportsTarget::seeds),
    KEY_FILE(KeyFileTarget.class, KeyFileTarget::fuzzerTestOneInput, Seeds::keyFiles),
    ACCESS(AccessTarget.class, AccessTarget::fuzzerTestOneInput, AccessTarget::seeds),
    HTTP(HttpTarget.class, HttpTarget::fuzzerTestOneInput, HttpTarget::seeds),
    CODE(CodeTarget.class, CodeTarget::fuzzerTestOneInput, CodeTarget::seeds),
    IMAGE_SOURCE(
            ImageSourceTarget.class,
            ImageSourceTarget::fuzzerTestOneInput,
            ImageSourceTarget::seeds),
    EVENT(EventTarget.class, EventTarget::fuzzerTestOneInput, EventTarget::seeds),
    COMMAND_LINE(
            CommandLineTarget.class, CommandLineTarget::fuzzerTestOneInput, Seeds::commandLines);

    private final Class<?> type;
    private final Consumer<byte[]> target;
    private final Supplier<List<byte[]>> seeds;

    Targets(
            final Class<?> type,
            final Consumer<byte[]> target,
            final Supplier<List<byte[]>> seeds) {
        this.type = type;
        this.target = target;
        this.seeds = seeds;
    }

    Class<?> type() {
        return type;
    }

    Consumer<byte[]> target() {
        return target;
    }

    List<byte[]> seeds() {
        return seeds.get();
    }

    /** As on the command line, and as the directory of what is kept. */
    String label() {
        return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
    }
}
