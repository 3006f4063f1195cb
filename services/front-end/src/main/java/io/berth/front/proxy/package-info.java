/** Passes requests through to attached servers, on slots that the balancer lends (rule 76). */
package io.berth.front.proxy;
