/** The cluster's master key, which encrypts stored secrets and signs certificates. */
package io.berth.authority;
