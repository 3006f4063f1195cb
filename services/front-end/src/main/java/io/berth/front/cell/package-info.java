/** The cluster clients that the routes share, and the parsing of Lambda function names. */
package io.berth.front.cell;
