/**
 * The process of an event store member: its clustered service, its leader's work and its routes.
 */
package io.berth.events.member;
