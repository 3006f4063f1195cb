/** Refuses requests for AWS services that Berth does not serve, in their own protocols. */
package io.berth.front.misdirected;
