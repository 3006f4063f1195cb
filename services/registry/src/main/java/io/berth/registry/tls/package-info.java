/** Issues the certificates of workers and front ends. */
package io.berth.registry.tls;
