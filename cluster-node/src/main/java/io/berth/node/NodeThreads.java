package io.berth.node;

import java.util.concurrent.ThreadFactory;

/**
 * The names of a node's dedicated threads. They fit the kernel's limit of 15 characters, so that
 * tools can pin the threads to cores by name.
 */
final class NodeThreads {
    static final String RECEIVER = "berth-receiver";
    static final String SENDER = "berth-sender";
    static final String DRIVER = "berth-driver";
    static final String RECORDER = "berth-recorder";
    static final String REPLAYER = "berth-replayer";
    static final String ARCHIVE = "berth-archive";
    static final String CONSENSUS = "berth-consensus";
    static final String SERVICE = "berth-service";

    private NodeThreads() {}

    /** Returns a factory whose threads take this name at start, overriding the name from Aeron. */
    static ThreadFactory named(final String name) {
        return work ->
                new Thread(
                        () -> {
                            Thread.currentThread().setName(name);
                            work.run();
                        });
    }
}
