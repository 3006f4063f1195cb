/** Compares clusters that use links with clusters that use UDP. */
package io.berth.proof.links;
