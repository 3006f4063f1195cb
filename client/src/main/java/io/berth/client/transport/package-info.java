/** The transport that clients and workers share: cluster sessions and payload channels. */
package io.berth.client.transport;
