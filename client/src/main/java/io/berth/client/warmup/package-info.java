/** What the warm-ups of workers and front ends share. This package is internal. */
package io.berth.client.warmup;
