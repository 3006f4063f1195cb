/** Certificates, and TLS between the processes of a cluster. */
package io.berth.tls;
