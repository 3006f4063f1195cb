/** The platform's requests to the control ports of nodes and workers, and their responses. */
package io.berth.requests;
