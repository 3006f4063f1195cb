// Tiles with one figure each, and bar charts over time.

/** @import {Label} from "./dom.js" */
import { fill, find, setAttribute, setLabel, showRows } from "./dom.js";

/**
 * @typedef {{value: Label | string, detail: string}} Tile
 * @typedef {object} Chart
 * @property {string} summary
 * @property {number[]} values oldest first; NaN has no bar
 * @property {string[]} times one for each value
 * @property {(value: number) => string} format
 * @property {number} least the scale reaches at least this far, so that little looks like little
 * @property {boolean} [isBad]
 */

/**
 * @param {Element} parent
 * @param {Record<string, Tile>} tiles by title
 */
export function showTiles(parent, tiles) {
  showRows(parent, "#tile-row", Object.entries(tiles), (tile, { value, detail }, title) => {
    fill({ dt: title, ".detail": detail }, tile);
    setLabel(find(".value", tile), value);
  });
}

/**
 * Rounds up to 1, 2 or 5 times a power of ten.
 * @param {number} peak
 */
function scaleFor(peak) {
  const power = 10 ** Math.floor(Math.log10(peak));
  return power * ([1, 2, 5].find((step) => step * power >= peak) ?? 10);
}

/**
 * @param {Element} parent
 * @param {Record<string, Chart>} charts by title
 */
export function showCharts(parent, charts) {
  showRows(parent, "#chart-row", Object.entries(charts), (figure, chart, title) => {
    const { values, times, format } = chart;
    const top = scaleFor(Math.max(chart.least, ...values.filter(Number.isFinite)));
    const texts = {
      ".title": title,
      ".summary": chart.summary,
      ".top": format(top),
      ".first": times[0],
      ".middle": times[Math.floor(times.length / 2)],
      ".last": times[times.length - 1],
    };
    fill(texts, figure);
    figure.classList.toggle("bad", Boolean(chart.isBad));
    showRows(find(".bars", figure), "#mark-row", values.entries(), (bar, value, index) => {
      setAttribute(bar, "title", `${times[Number(index)]}: ${format(value)}`);
      bar.style.setProperty("--height", value > 0 ? `max(3px, ${(100 * value) / top}%)` : "0px");
    });
  });
}
