/** Encrypts the secrets of tenants, and decrypts them for the sandboxes of workers. */
package io.berth.registry.secrets;
