/**
 * Owns functions with their versions, aliases and event settings, and the layers and sites of
 * tenants. Lambda's API, the command line and templates translate into it.
 */
package io.berth.catalog;
