// The feeds that several views share.

/** @import {Tenant} from "./api.js" */
import {
  readActivity,
  readDetails,
  readEvents,
  readNames,
  readNodes,
  readOverview,
} from "./api.js";
import { Feed } from "./feed.js";

export const overviews = new Feed(readOverview, () => 1_000);
export const activity = new Feed(readActivity, () => 2_000);
export const nodes = new Feed(readNodes, () => 3_000);
export const events = new Feed(readEvents, ({ hasStore }) => (hasStore ? 2_000 : 30_000));

/** Its requests pass through the Raft log, so they are rare. */
export const details = new Feed(readDetails, () => 15_000);

const names = new Feed(readNames, () => 30_000);
let functionCount = 0;

/**
 * Returns the names of the tenant's functions, which an overview may not list in full.
 * @param {Tenant} tenant
 */
export function functionNames(tenant) {
  if (functionCount !== tenant.functionCount) {
    functionCount = tenant.functionCount;
    names.expire();
  }
  const listed = tenant.functions.map(({ name }) => name);
  const others = listed.length < functionCount ? names.get().value?.names : [];
  return new Set([...listed, ...(others ?? [])]);
}
