/**
 * Lambda's Extensions, Telemetry and Logs APIs for one sandbox. Everything here runs on the event
 * loop of the Runtime API.
 */
package io.berth.worker.extension;
