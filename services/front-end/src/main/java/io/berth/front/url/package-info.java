/** Function URLs, and the conversion of HTTP requests to events and of results to responses. */
package io.berth.front.url;
