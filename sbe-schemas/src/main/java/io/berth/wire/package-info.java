/**
 * Protocol support that every peer needs: the structure check that makes generated decoders safe to
 * use, and the MAC that authenticates placements, with its keys.
 */
package io.berth.wire;
