/** {@code berth bench balance}: compares Berth's load balancing with HAProxy and nginx. */
package io.berth.proof.balance;
