/** {@code berth replay}: replays a public cloud trace on a running cluster. */
package io.berth.proof.replay;
