import { act } from 'react'
import { createRoot } from 'react-dom/client'
import { expect, it } from 'vitest'
import type { Cluster, Status } from '../../api/types'
import { chips } from './homeChips'
import { columnsOfHome } from './homeColumns'

Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true })

const at = '2026-01-01T00:00:00Z'

function cluster(state: string): Cluster {
  const status: Status = { cluster: '', revision: 7, nodes: { up: 1, down: 2, unknown: 0 }, level: false, odb: { kind: 'replicated', state, since: at }, problems: 0, version: '1' }
  return { id: 'a', name: 'a', urls: [], addresses: [], fingerprint: '', protected: false, read_only: false, state: 'up', since: at, signed_in_as: 'ada', status: { at, age_seconds: 0, nodes: [], status } }
}

function cell(id: string, row: Cluster): string {
  const box = document.createElement('div')
  const root = createRoot(box)
  act(() => root.render(columnsOfHome(() => undefined).find((one) => one.id === id)?.show?.(row)))
  const text = box.textContent
  act(() => root.unmount())
  return text
}

it.each([
  ['state', /No backup$/, /Backup unknown$/], ['backup', /^never$/i, /^Unknown$/], ['change', /^never$/i, /^Unknown$/], ['level', /^out of sync$/, /^Unknown$/], ['revision', /out of sync/, /^7$/],
])('the column %s states no fact that needs an unavailable database', (id, up, down) => {
  expect(cell(id, cluster('up'))).toMatch(up)
  expect(cell(id, cluster('down'))).toMatch(down)
})

it('does not count a cluster without a database as out of sync', () => {
  expect(chips([cluster('up'), cluster('down')]).find((one) => one.name === 'level')?.n).toBe(1)
})
