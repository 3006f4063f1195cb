/** Reads and writes JSON that comes from users. */
package io.berth.json;
