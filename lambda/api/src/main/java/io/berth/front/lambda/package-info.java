/** Adds the Lambda platform to a front end, with the console's data on applications and logs. */
package io.berth.front.lambda;
