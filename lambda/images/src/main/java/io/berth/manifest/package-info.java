/** A function's manifest: its runtime, code, layers, environment and settings. */
package io.berth.manifest;
