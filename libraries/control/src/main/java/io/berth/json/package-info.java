/** Reads JSON that comes from users, and writes JSON. */
package io.berth.json;
