package io.berth.link;

/** The types of a link's frames. A receiver ignores a type that it does not know. */
public final class FrameType {
    /** The version that HELLO states. */
    public static final int VERSION = 1;

    /** The first frame in each direction. */
    public static final int HELLO = 1;

    /** A message between a client and a worker. */
    public static final int MESSAGE = 4;

    public static final int PING = 2;
    public static final int PONG = 3;
    public static final int DATAGRAM = 5;
    public static final int CLAIM = 6;
    public static final int RELEASE = 7;

    private FrameType() {}
}
