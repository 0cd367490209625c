import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

/** The classes that rules of a file begin with, each by itself. */
const heads = (path: string) => new Set([...readFileSync(path, 'utf8').matchAll(/^\.([a-z][\w-]*)(?![\w.-])/gm)].map((found) => found[1]))

const files = readdirSync('src', { recursive: true, encoding: 'utf8' }).map((name) => `src/${name}`)
const sheets = files.filter((path) => path.endsWith('.css') && !path.endsWith('tokens.css'))
const everywhere = new Set(sheets.filter((path) => /^src.(theme|frame)/.test(path)).flatMap((path) => [...heads(path)]))

// They are loaded when their screen opens first, and then hold on every screen.
const late = ['src/screens/nodes/nodes.css', 'src/screens/nodes/picture.css', 'src/screens/jobs/jobs.css', 'src/shared/jobs/jobs.css']

it.each(late)('%s changes no class that other screens have', (path) => {
  expect(everywhere.size).toBeGreaterThan(50)
  expect([...heads(path)].filter((name) => everywhere.has(name))).toEqual([])
})

it('colours are named in tokens.css alone', () => {
  for (const path of sheets) expect(readFileSync(path, 'utf8'), path).not.toMatch(/#[0-9a-f]{3,8}\b|\brgba?\(/i)
})

/** Font sizes that are not a token, in CSS, style objects and Mantine props. */
function adHocSizes(source: string): string[] {
  const declarations = source.match(/\bfont(?:-size)?: [^;}\n]+|\bfontSize: [^,}]+|\bfz=\S+/g) ?? []
  return declarations.filter((one) => /\d(px|r?em|pt|%)|^(fontSize: |fz=\{)\d|\b(smaller|larger)\b/.test(one))
}

it.each(['a { font-size: 14px }', 'a { font: 600 1.2em var(--sb-font) }', 'style={{ fontSize: 13 }}', '<Text fz={10}>'])('%s is an ad-hoc size', (source) => {
  expect(adHocSizes(source)).toHaveLength(1)
})

it('font sizes come from the type scale', () => {
  const checked = [...sheets, ...files.filter((path) => /(?<!\.test)\.tsx?$/.test(path))]
  expect(checked.flatMap((path) => adHocSizes(readFileSync(path, 'utf8')).map((size) => `${path}: ${size}`))).toEqual([])
})
