/** The expiry of the keys with which people and programs log in. */
package io.berth.registry.keys;
