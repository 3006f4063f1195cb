/** Decides who gets a session and whose datagrams a node accepts. */
package io.berth.node.access;
