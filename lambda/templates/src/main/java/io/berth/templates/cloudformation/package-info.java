/** Evaluates CloudFormation templates, with or without SAM's resource types. */
package io.berth.templates.cloudformation;
