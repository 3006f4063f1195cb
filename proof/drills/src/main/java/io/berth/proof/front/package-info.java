/** Compares a front end with the Aeron client, a bare Netty server and serverless-offline. */
package io.berth.proof.front;
