/**
 * Owns functions with their versions and aliases, and the sites and secrets of tenants. Lambda's
 * API, the command line and templates translate into it.
 */
package io.berth.catalog;
