/** Authentication by access key and signature, or loopback-only access if there are no keys. */
package io.berth.front.access;
