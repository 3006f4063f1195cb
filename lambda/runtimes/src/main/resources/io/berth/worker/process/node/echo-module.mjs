// The ES module with which a spare sandbox rehearses a start.

/** @param {unknown} event */
export const handler = async (event) => event;
