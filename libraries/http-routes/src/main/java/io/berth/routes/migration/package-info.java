/** Reads the sites that earlier releases have stored. */
package io.berth.routes.migration;
