package io.berth.bench.peers.jraft;

import io.berth.bench.latency.Subject;
import io.berth.bench.latency.SubjectContext;
import io.berth.bench.latency.SubjectProvider;

/** Registers Berth's state machine on JRaft with the benchmark harness. */
public final class JraftProvider implements SubjectProvider {
    @Override
    public String name() {
        return JraftSubject.NAME;
    }

    @Override
    public Subject create(final SubjectContext context) {
        return new JraftSubject(context);
    }
}
