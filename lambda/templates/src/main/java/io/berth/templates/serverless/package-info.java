/** Reads a Serverless Framework file by translating it to CloudFormation, as the framework does. */
package io.berth.templates.serverless;
