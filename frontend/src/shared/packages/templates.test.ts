import { expect, it } from 'vitest'
import { createTable, mainFile, templateFiles } from './templates'

it.each(['typescript', 'python'] as const)('keeps user text inside string literals in %s', (language) => {
  const text = `a"b'c\\d\n\${e} */`
  for (const target of ['sql', 'http', 'file'] as const) {
    const code = templateFiles({ name: text, language, target, connection: text, path: text, table: text, driver: 'sqlite' })[mainFile(language)]?.text ?? ''
    expect(code).toContain(`ctx.conn.${target}(${JSON.stringify(text)})`)
    expect(code.replace(/"(?:[^"\\\n]|\\.)*"/g, '""')).not.toMatch(/b'c|\*\//)
  }
})

it.each([
  ['postgres', 'CREATE TABLE IF NOT EXISTS "a""`b" ('], ['mysql', 'CREATE TABLE IF NOT EXISTS `a"``b` ('], ['oracle', 'CREATE TABLE "A""`B" ('],
  ['sqlserver', 'IF OBJECT_ID(N\'"a""`b"\') IS NULL CREATE TABLE "a""`b" ('],
])('quotes the table for %s', (driver, start) => {
  expect(createTable('a"`b', driver)).toContain(start)
})
