package io.berth.node.member;

import io.berth.cluster.NodeStorage;
import io.berth.cluster.ServiceProgress;
import io.berth.cluster.ServiceWindow;
import java.util.function.Consumer;
import org.agrona.ErrorHandler;

/** What the background threads of a member need, in any Raft group. */
public interface MemberContext {
    NodeConfiguration configuration();

    Consumer<String> log();

    NodeAccess access();

    NodeStorage storage();

    ErrorHandler errorHandler();

    Runnable terminationHook();

    Runnable restartHook();

    boolean keepsStorage();

    long snapshotPauseNs();

    ServiceProgress progress();

    /** Returns the placement service's window, or null if the member runs another service. */
    default ServiceWindow window() {
        return null;
    }
}
