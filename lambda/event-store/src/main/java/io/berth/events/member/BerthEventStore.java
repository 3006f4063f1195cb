package io.berth.events.member;

import io.berth.config.OldGeneration;
import io.berth.node.group.NodeLauncher;

/** Runs one member of the event store, with the exit codes of {@link NodeLauncher}. */
public final class BerthEventStore {
    private BerthEventStore() {}

    /** Takes the path of the member's settings file. */
    public static void main(final String[] args) {
        OldGeneration.limitGrowth();
        System.exit(
                new NodeLauncher(
                                System.out,
                                System.err,
                                "berth events",
                                (file, log) -> new StoreMember(EventStoreSettings.load(file, log)))
                        .runUntilSignalled(args));
    }
}
