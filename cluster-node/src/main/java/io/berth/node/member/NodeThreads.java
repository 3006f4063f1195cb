package io.berth.node.member;

import java.util.concurrent.ThreadFactory;

/**
 * The names of a node's dedicated threads. They fit the kernel's limit of 15 characters, so that
 * tools can pin the threads to cores by name.
 */
public final class NodeThreads {
    public static final String RECEIVER = "berth-receiver";
    public static final String SENDER = "berth-sender";
    public static final String DRIVER = "berth-driver";
    public static final String RECORDER = "berth-recorder";
    public static final String REPLAYER = "berth-replayer";
    public static final String ARCHIVE = "berth-archive";
    public static final String CONSENSUS = "berth-consensus";
    public static final String SERVICE = "berth-service";

    private NodeThreads() {}

    /** Returns a factory whose threads take this name at start, overriding the name from Aeron. */
    public static ThreadFactory named(final String name) {
        return work ->
                new Thread(
                        () -> {
                            Thread.currentThread().setName(name);
                            work.run();
                        });
    }
}
