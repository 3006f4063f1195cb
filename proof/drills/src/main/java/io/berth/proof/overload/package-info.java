/** Drills with overload and with misbehaving tenants, clients and workers. */
package io.berth.proof.overload;
