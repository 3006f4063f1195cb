package io.berth.worker;

import io.berth.client.transport.LocalWorker;
import io.netty.channel.EventLoop;

/** What a worker needs to know of a front end that may run in its process. */
public interface Companion {
    /** Returns the event loop that the Runtime API shares with the front end. */
    EventLoop loop();

    /** Returns the place where the front end's clients meet the worker. */
    LocalWorker link();

    /** Called when the worker has all its ports and directories, and is about to register. */
    void onStarted();

    /**
     * Called when the process is asked to stop, in which case the worker serves until this returns,
     * and when the worker has ended.
     */
    void beforeDrain();

    /** Called after the worker has drained. The process exits when this returns. */
    void beforeExit();
}
