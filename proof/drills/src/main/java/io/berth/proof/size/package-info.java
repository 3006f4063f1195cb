/** What Berth takes while it has little to do: {@code berth bench size}. */
package io.berth.proof.size;
