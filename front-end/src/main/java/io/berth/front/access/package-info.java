/** Who asks: access keys and signatures, or loopback alone where there are no keys. */
package io.berth.front.access;
