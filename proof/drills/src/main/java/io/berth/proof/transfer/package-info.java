/** Measures large payloads: how fast they go, and what they cost small calls. */
package io.berth.proof.transfer;
