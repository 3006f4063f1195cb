/**
 * Links: frames with a length over TLS 1.3 on TCP (docs/internals/protocol/links.md). They carry
 * Aeron's datagrams to and between nodes, and SBE messages between clients and workers.
 */
package io.berth.link;
