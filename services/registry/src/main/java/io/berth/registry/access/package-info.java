/** Access keys and custom hosts as cluster state, and the front ends that follow them. */
package io.berth.registry.access;
