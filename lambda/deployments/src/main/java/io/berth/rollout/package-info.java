/**
 * Moves the calls of an alias to a new version in steps, and rolls back if that version is worse.
 */
package io.berth.rollout;
