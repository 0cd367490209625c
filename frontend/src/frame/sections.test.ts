import { expect, it } from 'vitest'
import type { Cluster } from '../api/types'
import { parseHash } from '../shared/router/router'
import { crumbsOf } from './crumbs'
import { places } from './places'
import { groupsOf, positionOf, screenOf } from './sections'

const kinds = ['channel', 'outgoing', 'service', 'cache', 'certificate', 'beacon'].map((name) => ({ name, title: 'Beacons' }))
const as = (role: string) => ({ id: 'x', name: 'North', signed_in_as: 'ann', role }) as Cluster
const groups = groupsOf(as('admin'), false, kinds)
const titles = (of: typeof groups) => of.map((group) => group.title)
const addresses = (of: typeof groups) => of.flatMap((group) => group.sections.flatMap((section) => section.entries.map((entry) => entry.to)))

it('every place is in the navigation, and none twice', () => {
  expect(places.filter((place) => !positionOf(groups, place.id))).toEqual([])
  expect(addresses(groups)).toEqual([...new Set(addresses(groups))])
})

it("a node's own console has no group for all clusters, and none of the screens that need several", () => {
  const own = groupsOf(as('admin'), true, kinds)
  expect(titles(own)).toEqual(['Operate', 'Build', 'Administer'])
  expect(addresses(own).filter((to) => ['#/', '#/rollouts', '#/compare'].includes(to))).toEqual([])
})

it('without a session, only the screens for all clusters are listed', () => {
  expect(titles(groupsOf(undefined, false))).toEqual(['All clusters'])
  expect(titles(groupsOf({ ...as('admin'), signed_in_as: '' }, false))).toEqual(['All clusters'])
})

it('a section of which a role sees one screen is named after that screen', () => {
  const limited = groupsOf(as('viewer'), false, kinds)
  expect(positionOf(limited, 'upgrade')?.section.title).toBe('Upgrade')
  expect(positionOf(limited, 'rejected')).toBeUndefined()
})

it.each([
  ['/', 'All clusters / Clusters'],
  ['/add', 'All clusters / Clusters / Add a cluster'],
  ['/rollouts/7/review', 'All clusters / Promotions / Progress / Review'],
  ['/compare', 'All clusters / Promotions / Compare clusters'],
  ['/preferences', 'Signalbox / Preferences'],
  ['/c/x', 'Operate / Overview'],
  ['/c/x/outcomes', 'Operate / Messages / Outcomes'],
  ['/c/x/messages/0123abcd', 'Operate / Messages / Trace'],
  ['/c/x/workflows/fulfil/order%2F1', 'Operate / Workflows / fulfil / order/1'],
  ['/c/x/guide?edit=orders', 'Build / Integrations / orders'],
  ['/c/x/new/outgoing', 'Build / Connections / New connection'],
  ['/c/x/d/service', 'Build / Services / Services: Definitions'],
  ['/c/x/package/shop', 'Build / Services / shop'],
  ['/c/x/nodes/node/join', 'Administer / Nodes / join'],
  ['/c/x/nodes/join', 'Administer / Nodes / Add a node'],
  ['/c/x/history/1200', 'Administer / Changes / History / Revision 1200'],
  ['/c/x/d/beacon/one', 'Administer / Advanced / Beacons / one'],
  ['/c/x/constructor', ''],
])('%s has the breadcrumbs %s', (address, trail) => {
  const route = parseHash(`#${address}`)
  expect(crumbsOf(route, positionOf(groups, screenOf(route)), kinds).map((crumb) => crumb.title).join(' / ')).toBe(trail)
})
