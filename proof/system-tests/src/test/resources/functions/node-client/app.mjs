const SLOTS = Number(process.env.AWS_LAMBDA_MAX_CONCURRENCY);

/** @type {((value?: unknown) => void)[]} */
const first = [];

/**
 * Doubles a number. The first calls end only when they fill all slots of the sandbox.
 * @param {number} event
 */
export async function handler(event) {
  if (first.length < SLOTS) {
    await new Promise((release) => {
      if (first.push(release) === SLOTS) {
        first.forEach((each) => each());
      }
    });
  }
  return 2 * event;
}
