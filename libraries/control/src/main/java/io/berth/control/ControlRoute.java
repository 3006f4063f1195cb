package io.berth.control;

import java.io.IOException;

/** Handles the requests for one path of a node's control service, each on a separate thread. */
public interface ControlRoute {
    /**
     * Handles a request. Any authenticated client gets here, so the route must check the role.
     *
     * @throws IOException whose message is sent as the error, unless the response has started.
     */
    void serve(ControlRequest request) throws IOException;
}
