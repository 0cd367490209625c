// The parts of the window that pictures show.

const margin = 8

/** The rectangle from the top of one locator to the end of another, as wide as the first. */
export async function between(first, last) {
  const top = await first.boundingBox()
  const bottom = await last.boundingBox()
  return { x: top.x - margin, y: top.y - margin, width: top.width + 2 * margin, height: bottom.y + bottom.height - top.y + 2 * margin }
}

/** The builder's pipeline and what follows it, down to the end of a selector. */
export const belowPipeline = (page, last) => between(page.locator('.builder-pipeline'), page.locator(last))

/** The page beside the sidebar, in a window that is just high enough for it. */
export async function pageOfHeight(page, height) {
  await page.setViewportSize({ width: 1200, height })
  return page.locator('main')
}

/** A window in which a long form needs no scrolling, and a page is no wider than the manual's text. */
export const tallWindow = (page) => page.setViewportSize({ width: 1024, height: 1800 })
