/** Selects the certificate for each connection, and gets certificates from the cluster. */
package io.berth.front.tls;
