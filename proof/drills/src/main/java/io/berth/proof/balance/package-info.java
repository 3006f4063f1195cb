/** {@code berth bench balance}: Berth's load balancing, in turns with HAProxy and nginx. */
package io.berth.proof.balance;
