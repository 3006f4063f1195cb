/** The one operation of STS that tools call before they use Lambda's API. */
package io.berth.front.sts;
