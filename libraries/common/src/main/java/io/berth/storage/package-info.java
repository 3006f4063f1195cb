/** Writes files so that they survive a power loss. */
package io.berth.storage;
