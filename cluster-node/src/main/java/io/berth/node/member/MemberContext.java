package io.berth.node.member;

import io.berth.cluster.NodeStorage;
import io.berth.cluster.ServiceProgress;
import io.berth.cluster.ServiceWindow;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.ErrorHandler;

/** What the background threads of a member need, in any Raft group. */
public abstract class MemberContext {
    protected final NodeConfiguration configuration;
    protected Consumer<String> log = line -> {};
    protected NodeAccess access;
    protected final NodeStorage storage = new NodeStorage();
    protected ErrorHandler errorHandler;
    protected Runnable terminationHook = () -> {};
    protected Runnable restartHook = () -> terminationHook.run();
    protected boolean keepsStorage = true;
    protected long snapshotPauseNs = TimeUnit.SECONDS.toNanos(30);

    protected MemberContext(final NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    public NodeConfiguration configuration() {
        return configuration;
    }

    public Consumer<String> log() {
        return log;
    }

    public synchronized NodeAccess access() {
        if (access == null) {
            access = new NodeAccess(configuration, log);
        }
        return access;
    }

    public NodeStorage storage() {
        return storage;
    }

    public ErrorHandler errorHandler() {
        return errorHandler;
    }

    public Runnable terminationHook() {
        return terminationHook;
    }

    public Runnable restartHook() {
        return restartHook;
    }

    public boolean keepsStorage() {
        return keepsStorage;
    }

    public long snapshotPauseNs() {
        return snapshotPauseNs;
    }

    public abstract ServiceProgress progress();

    /** Returns the placement service's window, or null if the member runs another service. */
    public ServiceWindow window() {
        return null;
    }
}
