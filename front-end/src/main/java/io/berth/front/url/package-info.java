/** Function URLs: a request becomes an event of the format 2.0, and the result an answer. */
package io.berth.front.url;
