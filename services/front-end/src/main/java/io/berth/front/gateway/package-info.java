/** Serves HTTP routes as API Gateway does, with its authorizers. */
package io.berth.front.gateway;
