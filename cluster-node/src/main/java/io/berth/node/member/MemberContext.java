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
    private volatile long lowBytes;
    private volatile long serviceBytes;

    protected MemberContext(final NodeConfiguration configuration) {
        this.configuration = configuration;
        lowBytes = configuration.lowStorageBytes();
    }

    public NodeConfiguration configuration() {
        return configuration;
    }

    public Consumer<String> log() {
        return log;
    }

    public synchronized NodeAccess access() {
        if (access == null) {
            access = new NodeAccess(configuration, log).holdIfRestored();
        }
        return access;
    }

    public NodeStorage storage() {
        return storage;
    }

    /** Returns the free disk space below which this member, as the leader, refuses new work. */
    public long neededBytes() {
        return Math.max(lowBytes, serviceBytes);
    }

    /** Sets the free disk space that the Raft log and the snapshots need. */
    public void storageNeeds(final long bytes) {
        lowBytes = bytes;
    }

    /** Sets the free disk space that the service needs to accept work. */
    public void serviceNeeds(final long bytes) {
        serviceBytes = bytes;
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
