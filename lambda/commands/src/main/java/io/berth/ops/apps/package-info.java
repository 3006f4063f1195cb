/**
 * {@code berth deploy} and {@code berth apps}. A template and its packed code become a {@code
 * Release}, a {@code Plan} compares it with the cluster, and a {@code Transition} carries that out.
 */
package io.berth.ops.apps;
