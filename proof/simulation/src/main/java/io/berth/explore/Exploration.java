package io.berth.explore;

import java.util.List;

/**
 * The result of exploring a scenario.
 *
 * @param depth length up to which every path was explored.
 * @param isWhole whether no new states exist beyond that depth.
 * @param transitions number of choices taken.
 * @param distinct number of distinct states, including the initial state.
 * @param perDepth number of states first reached at each depth, from 0.
 * @param runOuts number of states from which a {@link RunOut} was performed.
 * @param violation the first violation found, or null.
 */
public record Exploration(
        String scenario,
        int depth,
        boolean isWhole,
        long transitions,
        long distinct,
        List<Long> perDepth,
        long runOuts,
        double seconds,
        Violation violation) {}
