/** The HTTP client with which workers and front ends reach attached servers (rule 72). */
package io.berth.upstream;
