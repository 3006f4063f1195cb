/** Function URLs: convert HTTP requests to events (format 2.0), and results to responses. */
package io.berth.front.url;
