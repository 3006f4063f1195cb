// The CommonJS module with which a spare sandbox rehearses a start.
"use strict";

/** @param {unknown} event */
exports.handler = async (event) => event;
