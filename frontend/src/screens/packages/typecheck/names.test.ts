import { expect, it } from 'vitest'
import { completeName } from './names'

const names = {
  services: [{ name: 'fx.rate' }], settings: ['currency'], variables: [{ name: 'site', value: 'north' }],
  connections: [{ name: 'inbox', type: 'sftp' }, { name: 'partner', type: 'http' }, { name: 'prices', type: 'sql' }],
}

it.each([
  ['ctx.conn.http("', ['partner'], ''],
  ["ctx.conn.sql('p", ['prices'], 'p'],
  ['ctx.conn.file("', ['inbox'], ''],
  ['ctx.invoke("fx.r', ['fx.rate'], 'fx.r'],
  ['ctx.parallel([{ service: "', ['fx.rate'], ''],
  ['ctx.variable("', ['site'], ''],
  ['ctx.variable<number[]>("s', ['site'], 's'],
  ['ctx.settings.cu', ['currency'], 'cu'],
])('completes %s', (text, labels, replaced) => {
  const found = completeName(names, { text, offset: text.length })
  expect(found?.options.map((one) => one.label)).toEqual(labels)
  expect(text.slice(found?.from)).toBe(replaced)
})

it.each(['ctx.conn.kafka("', 'ctx.conn.http("partner"', 'ctx.conn.http("partner").get("', 'ctx.'])('leaves %s to the type checker', (text) => {
  expect(completeName(names, { text, offset: text.length })).toBeNull()
})
