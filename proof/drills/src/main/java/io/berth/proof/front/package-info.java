/** What a front end costs, beside the Aeron client, a bare server and serverless-offline. */
package io.berth.proof.front;
