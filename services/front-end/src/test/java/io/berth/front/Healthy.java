package io.berth.front;

import io.berth.metrics.Monitored;

/** A process that is always live and ready. A test supplies its metrics. */
public interface Healthy extends Monitored {
    @Override
    default String whyNotLive() {
        return null;
    }

    @Override
    default String whyNotReady() {
        return null;
    }
}
