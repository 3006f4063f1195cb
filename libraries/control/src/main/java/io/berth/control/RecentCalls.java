package io.berth.control;

import java.util.List;

/**
 * A node's records of the recent calls and rejections of all versions of a function.
 *
 * @param messages an encoded {@code ExplainedCall} message, with its header, for each call.
 */
public record RecentCalls(List<byte[]> messages) {
    /** Takes the parameters {@code tenant} and {@code function}, and needs an owner's key. */
    public static final String PATH = "/recent-calls";
}
