package io.berth.ops.events;

import io.berth.client.ClusterHandle;
import io.berth.errors.Failure;
import io.berth.events.EventClient;
import io.berth.events.EventStoreException;
import io.berth.events.StoreInfo;
import io.berth.events.member.EventStoreSettings;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.cli.Output;
import io.berth.ops.doctor.Level;
import io.berth.ops.install.EventStoreTools;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives the balancer's commands access to the event store. */
public final class MemberTools implements EventStoreTools {
    @Override
    public Optional<String> obstacle() {
        return Optional.of(EventStoreChecks.library())
                .filter(library -> library.level() != Level.OK)
                .map(library -> library.found() + "; " + library.how());
    }

    @Override
    public void setUpMember(final Path nodeFile, final PrintStream out, final PrintStream err) {
        out.printf("%nAsynchronous invocations and schedules also need the event store.%n");
        EventsInitCommand.follow(nodeFile, new Output(out, err));
    }

    @Override
    public NodeConfiguration loadMember(final Path file, final Consumer<String> log) {
        return EventStoreSettings.load(file, log).member();
    }

    @Override
    public Map<String, Object> status(final ClusterHandle cluster, final Duration limit) {
        try {
            final StoreInfo store = new EventClient(cluster, limit).status();
            final Map<String, Object> report = EventReports.of(store);
            report.put("summary", EventReports.summary(store));
            return report;
        } catch (final EventStoreException ex) {
            throw new Failure(ex.getMessage(), ex);
        }
    }
}
