/**
 * Finds a line of one version of a file in another: the nearest line with the same text.
 * Lines count from 1. The result is undefined if the line was changed or removed.
 */
export function locate(before: string, after: string, line: number): number | undefined {
  const wanted = before.split('\n')[line - 1]?.trim()
  let nearest: number | undefined
  for (const [i, text] of after.split('\n').entries()) {
    if (text.trim() === wanted && (nearest === undefined || Math.abs(i + 1 - line) < Math.abs(nearest - line))) nearest = i + 1
  }
  return nearest
}
