/**
 * Makes the address of a page from its title, below BASE_URL.
 *
 * @param {{ title?: string }} event
 */
export async function handler({ title = "untitled" }) {
  const words = title
    .normalize("NFKD")
    .replace(/\p{Diacritic}/gu, "")
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu);
  if (!words) throw new RangeError("a title needs a letter or a digit");
  const slug = words.join("-");
  console.log(`${title} becomes ${slug}`);
  return { slug, url: new URL(slug, process.env.BASE_URL ?? "https://example.com/").href };
}
