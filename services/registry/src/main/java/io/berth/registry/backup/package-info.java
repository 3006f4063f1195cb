/** Scheduled, encrypted backups of the whole cluster in a store outside its hosts. */
package io.berth.registry.backup;
