package io.berth.cluster;

import io.berth.schemas.protocol.FunctionProblemEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * The latest sandbox start failure of each function, for diagnostics. It is not in snapshots, so a
 * restarted node knows only the failures logged since its snapshot. Single-threaded.
 */
final class FunctionProblems {

    private static final int MOST = 1_024;

    private record Problem(int functionVersion, String text) {}

    private final Map<Long, Problem> problems =
            new LinkedHashMap<>() {
                @Override
                protected boolean removeEldestEntry(final Map.Entry<Long, Problem> eldest) {
                    return size() > MOST;
                }
            };
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1_024);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final FunctionProblemEncoder message = new FunctionProblemEncoder();

    /** An empty text clears the failure. */
    void put(final long functionId, final int functionVersion, final String text) {
        problems.remove(functionId); // moves the function to the end of the eviction order
        if (!text.isEmpty()) {
            problems.put(functionId, new Problem(functionVersion, text));
        }
    }

    /** Forgets the function's start failure, because a call has been placed. */
    void onPlaced(final long functionId) {
        if (!problems.isEmpty()) {
            problems.remove(functionId);
        }
    }

    /** Encodes a function's failure and returns the length, or 0 if none. Version 0 matches any. */
    int encode(final long term, final long functionId, final int functionVersion) {
        final Problem problem = problems.get(functionId);
        if (problem == null || functionVersion != 0 && functionVersion != problem.functionVersion) {
            return 0;
        }
        message.wrapAndApplyHeader(buffer, 0, header)
                .term(term)
                .functionId(functionId)
                .functionVersion(Integer.toUnsignedLong(problem.functionVersion))
                .text(problem.text);
        return MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength();
    }

    DirectBuffer buffer() {
        return buffer;
    }
}
