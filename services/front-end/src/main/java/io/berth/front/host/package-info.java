/** The hosts of sites and function URLs: who owns a host, what it serves, and its cookies. */
package io.berth.front.host;
