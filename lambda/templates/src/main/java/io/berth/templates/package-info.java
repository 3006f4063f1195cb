/** Reads SAM, CloudFormation and Serverless Framework templates, without a cluster. */
package io.berth.templates;
