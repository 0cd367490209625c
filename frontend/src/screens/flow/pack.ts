// Packs shapes into a strip of limited width. A small shape can fill a gap in the outline of a large one.

export interface Box {
  x: number
  y: number
  width: number
  height: number
}

type Span = [left: number, right: number]

const rowHeight = 10
const gap = { x: 32, y: 20 }

/** The horizontal extent of some boxes in each row. */
function outlineOf(boxes: readonly Box[]): Map<number, Span> {
  const rows = new Map<number, Span>()
  for (const { x, y, width, height } of boxes) {
    for (let row = Math.floor(y / rowHeight); row * rowHeight < y + height + gap.y; row++) {
      const [left, right] = rows.get(row) ?? [Infinity, -Infinity]
      rows.set(row, [Math.min(left, x), Math.max(right, x + width + gap.x)])
    }
  }
  return rows
}

/** Returns the offset of each shape: the highest free position, then the leftmost. The strip is widened for the widest shape. */
export function pack(shapes: readonly (readonly Box[])[], width: number): { x: number; y: number }[] {
  const outlines = shapes.map((shape) => [...outlineOf(shape)])
  const limit = Math.max(width, ...outlines.flatMap((outline) => outline.map(([, [, right]]) => right)))
  const taken: Span[][] = []
  const leftmost = (outline: [number, Span][], top: number): number | undefined => {
    for (let x = 0, moved = true; ;) {
      if (!moved) return x
      moved = false
      for (const [row, [left, right]] of outline) {
        const hit = taken[top + row]?.find((span) => span[0] < x + right && x + left < span[1])
        if (hit) [x, moved] = [Math.ceil(hit[1] - left) + 1, true]
        if (x + right > limit) return undefined
      }
    }
  }
  return outlines.map((outline) => {
    for (let top = 0; ; top++) {
      const x = leftmost(outline, top)
      if (x === undefined) continue
      for (const [row, [left, right]] of outline) (taken[top + row] ??= []).push([x + left, x + right])
      return { x, y: top * rowHeight }
    }
  })
}
