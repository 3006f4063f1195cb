package io.berth.bench.peers.unreplicated;

import io.berth.bench.latency.Subject;
import io.berth.bench.latency.SubjectContext;
import io.berth.bench.latency.SubjectProvider;

/** Registers the unreplicated state machine with the benchmark harness. */
public final class UnreplicatedProvider implements SubjectProvider {
    @Override
    public String name() {
        return UnreplicatedSubject.NAME;
    }

    @Override
    public Subject create(final SubjectContext context) {
        return new UnreplicatedSubject(context);
    }
}
