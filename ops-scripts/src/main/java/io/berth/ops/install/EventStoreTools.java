package io.berth.ops.install;

import io.berth.client.ClusterHandle;
import io.berth.errors.Errors;
import io.berth.errors.UserError;
import io.berth.node.member.NodeConfiguration;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * What the commands need from the platform for an event store. Its members keep their data and
 * answer operators as nodes do, so the balancer's own code surveys, restarts and backs them up.
 */
public interface EventStoreTools {
    /** Empty without the platform, whose event store then cannot run here either. */
    Optional<EventStoreTools> INSTALLED = ServiceLoader.load(EventStoreTools.class).findFirst();

    /** The setting that names the node's settings file. Only a member's file has it. */
    String NODE_KEY = "berth.events.node";

    /** Throws a {@link UserError} about {@code subject} if the platform is not installed. */
    static EventStoreTools require(final String subject) {
        return INSTALLED.orElseThrow(() -> new UserError(Errors.needsPlatform(subject)));
    }

    /** Returns why no member can run on this host, if so, followed by "; " and the remedy. */
    Optional<String> obstacle();

    /** Writes the settings of the member that belongs to a node. */
    void setUpMember(Path nodeFile, PrintStream out, PrintStream err);

    /** Loads a member's settings, or throws {@link NodeStartException}. */
    NodeConfiguration loadMember(Path file, Consumer<String> log);

    /** Returns the store's figures with a one-line {@code summary}, or throws {@link Failure}. */
    Map<String, Object> status(ClusterHandle cluster, Duration limit);
}
