package io.berth.wire;

import java.util.List;

/**
 * What the balancer knows of a pool (rule 77).
 *
 * @param reservedConcurrency the most slots that all its requests hold together.
 * @param maxQueued the most requests that wait, of each team if it has teams.
 */
public record PoolSettings(
        long timeoutNs,
        long reservedConcurrency,
        int maxQueued,
        List<Server> servers,
        List<Team> teams) {
    /** The names of the priorities, the highest first. */
    public static final List<String> PRIORITIES = List.of("high", "normal", "low");

    /**
     * @param check the path of the health check. Any options follow after a space.
     * @param models names between spaces, or empty if it has every model.
     * @param isName whether each address of the host is a server with these settings.
     */
    public record Server(
            String address, String check, int slots, int weight, String models, boolean isName) {}

    /**
     * @param slots the most slots that it holds, or 0 if it has no limit.
     * @param priority from 0, the highest, to 2.
     */
    public record Team(String name, int slots, int weight, int priority) {}
}
