package io.berth.templates;

import java.time.Duration;
import java.util.List;

/**
 * How an alias moves to a new version.
 *
 * @param percents the new version's share in each step, rising and below 100.
 */
public record TrafficShift(List<Integer> percents, Duration stepTime) {}
