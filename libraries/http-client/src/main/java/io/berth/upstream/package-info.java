/** The HTTP client for attached servers (rule 72), and the HTTP/2 that callers also use. */
package io.berth.upstream;
