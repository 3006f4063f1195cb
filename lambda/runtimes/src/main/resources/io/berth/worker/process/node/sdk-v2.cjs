// Makes version 2 of the AWS SDK use the endpoint variables, as all later SDKs do.
"use strict";

/** @type {any} */
const Module = require("node:module");

/**
 * @param {any} service
 * @returns {string | undefined}
 */
function endpointOf(service) {
  const id = String(service.api?.serviceId ?? service.serviceIdentifier);
  const variable = `AWS_ENDPOINT_URL_${id.toUpperCase().replace(/\W/g, "_")}`;
  return process.env[variable] || process.env.AWS_ENDPOINT_URL;
}

/** @param {any} AWS */
function redirect(AWS) {
  const { initialize } = AWS.Service.prototype;
  AWS.Service.prototype.initialize = function (/** @type {any} */ config) {
    const shared = AWS.config[this.serviceIdentifier];
    const endpoint = endpointOf(this);
    if (!endpoint || config?.endpoint || shared?.endpoint || AWS.config.endpoint) {
      return initialize.call(this, config);
    }
    // The client of SQS would otherwise connect to the host in a queue's URL.
    if (this.serviceIdentifier === "sqs") this.buildEndpoint = () => {};
    return initialize.call(this, { ...config, endpoint, s3ForcePathStyle: true });
  };
}

const { load } = Module.prototype;
Module.prototype.load = function (/** @type {string} */ file) {
  load.call(this, file);
  if (file.endsWith("/aws-sdk/lib/core.js")) redirect(this.exports);
};
