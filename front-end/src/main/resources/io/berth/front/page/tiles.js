// The totals of the tenant, each with a chart.

/** @import {Tenant} from "./api.js" */
/** @import {Rates} from "./rates.js" */
import { fill, find, showRows } from "./dom.js";
import { bound, duration, number } from "./format.js";

/** @typedef {{atMs: number, value: number}} Point */

const SPAN_MS = 60_000;
const GAP_MS = 4_000;

// Of the viewBox.
const WIDTH = 100;
const HEIGHT = 40;

/** @type {WeakMap<Element, Point[]>} */
const histories = new WeakMap();

/**
 * @param {Tenant} tenant
 * @param {Rates} rates
 */
export function showTiles(tenant, rates) {
  const all = rates.of();
  const limit = `limit ${number(tenant.limit)} · ${number(tenant.reserved)}\u00a0reserved`;
  const tiles = {
    "Calls per second": {
      value: all.calls,
      format: number,
      detail: `${number(all.cold)}\u00a0cold · ${number(all.refused)}\u00a0refused`,
    },
    "Average duration": {
      value: all.runNs,
      format: duration,
      detail: all.p99Bucket < 0 ? "no calls" : `p99 ${bound(all.p99Bucket, tenant.boundsNs)}`,
    },
    "In flight": { value: tenant.inFlight, format: number, detail: tenant.limit < 0 ? "" : limit },
    Queued: { value: tenant.queued, format: number, detail: `avg wait ${duration(all.waitNs)}` },
  };
  const atMs = Date.now();
  showRows(
    find("#tiles"),
    "#tile-row",
    Object.entries(tiles),
    (tile, { value, format, detail }, title) => {
      const points = [...(histories.get(tile) ?? []), { atMs, value }].filter(
        (point) => atMs - point.atMs <= SPAN_MS && Number.isFinite(point.value),
      );
      histories.set(tile, points);
      const peak = Math.max(0, ...points.map((point) => point.value));
      fill(
        {
          h2: title,
          ".value": format(value),
          ".detail": detail,
          ".peak": peak ? `peak ${format(peak)}` : "",
        },
        tile,
      );
      draw(tile, points, atMs, peak || 1);
    },
  );
}

/**
 * Where nothing is known, the curve has a gap.
 * @param {Element} tile
 * @param {Point[]} points
 * @param {number} nowMs
 * @param {number} top
 */
function draw(tile, points, nowMs, top) {
  let curve = "";
  let area = "";
  points.forEach(({ atMs, value }, i) => {
    const x = WIDTH * (1 - (nowMs - atMs) / SPAN_MS);
    const y = HEIGHT * (1 - value / top);
    if (i === 0 || atMs - points[i - 1].atMs > GAP_MS) {
      curve += `M${x} ${y}`;
      area += `${area && `V${HEIGHT}`}M${x} ${HEIGHT}`;
    }
    curve += `L${x} ${y}`;
    area += `L${x} ${y}`;
  });
  find(".curve", tile).setAttribute("d", curve);
  find(".area", tile).setAttribute("d", area && `${area}V${HEIGHT}`);
}
