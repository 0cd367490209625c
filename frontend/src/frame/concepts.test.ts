import { expect, it } from 'vitest'
import type { Cluster } from '../api/types'
import { loadPage } from '../screens/manual/pages'
import { en } from '../text/en'
import { groupsOf } from './sections'

const admin = { id: 'x', name: 'North', signed_in_as: 'ann', role: 'admin' } as Cluster
const kinds = Object.keys(en).flatMap((key) => /^kinds\.many\.(.+)/.exec(key)?.[1] ?? []).map((name) => ({ name, title: name }))

it('Concepts or the glossary defines a term for every screen of the sidebar and its tabs', async () => {
  const screens = groupsOf(admin, false, kinds).flatMap((group) => group.sections.flatMap((section) => section.entries.map((entry) => entry.title)))
  const page = (await Promise.all(['start/concepts', 'reference/glossary'].map((name) => loadPage(name)))).join()
  const cells = [...page.matchAll(/<td>(.*?)<\/td>/g)].join()
  expect(screens).toEqual(expect.arrayContaining(['To do', 'Channels', 'Identity providers']))
  expect(screens.filter((title) => !cells.includes(`<strong>${title}</strong>`))).toEqual([])
})
