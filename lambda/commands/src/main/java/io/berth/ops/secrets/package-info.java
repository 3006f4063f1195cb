/** The commands for the secrets of tenants. */
package io.berth.ops.secrets;
