package io.berth.control;

import java.io.IOException;

/** Answers the requests of one path of a node's control service, each on a thread of its own. */
public interface ControlRoute {
    /**
     * Everybody whom the cell lets in gets here: the route checks the role.
     *
     * @throws IOException its message is the answer, unless that has begun.
     */
    void serve(ControlRequest request) throws IOException;
}
