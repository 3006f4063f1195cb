package io.berth.bench.latency;

import java.util.List;
import java.util.Map;

/**
 * A system under test in the side-by-side benchmark: server processes and one load generator. While
 * other subjects are measured, its processes are paused with SIGSTOP, so a pause of minutes must
 * not close a session or start an election. Not thread-safe, except for {@link #close()}.
 */
public interface Subject extends AutoCloseable {
    /** Returns the short lower-case name that {@code --only} accepts. */
    String name();

    /** Describes an acknowledged operation's durability. Comparable subjects return equal texts. */
    String durability();

    /** Returns the configuration to show in the report, in display order. */
    Map<String, String> settings();

    /** Starts the servers and waits until they are ready; throws if they fail to start. */
    void start();

    /** Returns the server processes, excluding the load generator. */
    List<ProcessHandle> servers();

    /** Returns the load generator's command. Call this after {@link #start}. */
    LoaderCommand loader();

    /**
     * Returns the name of a subject whose servers run idle during this one's turns, or an empty
     * string. A baseline thus has the same background load as the system it is compared with.
     */
    default String beside() {
        return "";
    }

    /** Throws if there was an election, a lost session or a drop. The servers must be unpaused. */
    void check();

    /** Stops the servers, even paused ones, and removes their files. Never throws. */
    @Override
    void close();
}
