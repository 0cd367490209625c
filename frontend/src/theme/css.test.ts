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

const styled = [...sheets, ...files.filter((path) => /(?<!\.test)\.tsx?$/.test(path))]
const violations = (find: (source: string) => string[]) => styled.flatMap((path) => find(readFileSync(path, 'utf8')).map((one) => `${path}: ${one}`))

it('font sizes come from the type scale', () => {
  expect(violations(adHocSizes)).toEqual([])
})

/** Margins, paddings and gaps that are not a token. Up to 3px is an optical adjustment below the scale. */
function adHocSpacing(source: string): string[] {
  const property = /\b(?:margin|padding|gap|(?:row|column)-?gap)[a-z-]*: [^;,}\n]+/gi
  const withUnit = source.match(property)?.filter((one) => /(?:[4-9]|\d\d)px|\dr?em/.test(one)) ?? []
  const inStyle = source.match(/\bstyles?=\{\{[^]*?\}\}/g)?.flatMap((style) => style.match(property) ?? []) ?? []
  const props = source.match(/\s(?:[mp][trblxyse]?|gap)=\{[^}]*\}/g) ?? []
  return [...withUnit, ...[...inStyle, ...props].filter((one) => /(?:: |=\{)-?(?:[4-9]|\d\d+)\s*\}?$/.test(one))]
}

it.each([
  ['a { padding: 2px 6px }', 1], ['a { margin-left: -12px; row-gap: 0.5em }', 2], ['style={{ marginTop: 12, gap: 8 }}', 2], ['<Button px={6}>', 1],
  ['a { padding: 3px var(--sb-4); margin: 0 auto }', 0], ['style={{ margin: 0, width: 12 }}', 0], ['<Button px="sm">', 0],
])('%s has %i ad-hoc spacings', (source, n) => {
  expect(adHocSpacing(source)).toHaveLength(n)
})

it('margins, paddings and gaps come from the spacing scale', () => {
  expect(violations(adHocSpacing)).toEqual([])
})
