/** The event store's state on disk, in RocksDB. */
package io.berth.events.rocks;
