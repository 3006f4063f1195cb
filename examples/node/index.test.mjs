import assert from "node:assert/strict";
import { test } from "node:test";
import { handler } from "./index.mjs";

test("makes an address without accents and blanks", async () => {
  process.env.BASE_URL = "https://example.org/blog/";
  assert.deepEqual(await handler({ title: " Crème brûlée, 2 ways!" }), {
    slug: "creme-brulee-2-ways",
    url: "https://example.org/blog/creme-brulee-2-ways",
  });
});

test("refuses a title without a word", async () => {
  await assert.rejects(handler({ title: "?!" }), RangeError);
});
