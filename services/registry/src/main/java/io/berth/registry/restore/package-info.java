/** Keeps a restore from bringing back keys that were revoked after its backup. */
package io.berth.registry.restore;
