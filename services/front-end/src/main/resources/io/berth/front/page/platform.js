// The Lambda platform serves its own version of this file.

/** @type {boolean} whether the front end has applications, logs, events and usage */
export const hasPlatform = false;
