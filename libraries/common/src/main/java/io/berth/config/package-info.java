/** Configuration from properties files, environment variables and system properties. */
package io.berth.config;
