// Finds any screen, action or object.
import { Modal, TextInput } from '@mantine/core'
import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import * as z from 'zod/mini'
import { useFixed } from '../api/queries'
import { sees } from '../api/role'
import type { Cluster } from '../api/types'
import { clusterStateText } from '../shared/health/HealthMark'
import { screenActions } from '../shared/router/actions'
import { keyAt, traceAt } from '../shared/router/behind'
import { appLink, openLink } from '../shared/router/link'
import { go, href } from '../shared/router/router'
import { commandLine } from '../shared/ui/command'
import { copyText } from '../shared/ui/copy'
import { useStored } from '../shared/ui/store'
import { t } from '../text'
import { search } from './search'
import type { Item } from './targets'
import { useTargets } from './useTargets'

interface Props {
  clusters: Cluster[]
  cluster: Cluster | undefined
  /** The sidebar's cluster, whose screens rank first. */
  last: Cluster | undefined
  only?: 'clusters' | undefined
  onClose: () => void
}

const limit = 60
const recentShape = z.array(z.object({ title: z.string(), hint: z.string(), to: z.string() }))

export function Palette({ clusters, cluster, last, only, onClose }: Props) {
  const [typed, setTyped] = useState('')
  const [at, setAt] = useState(0)
  const [recent, setRecent] = useStored('recent', recentShape, [])
  const list = useRef<HTMLDivElement>(null)
  const input = useRef<HTMLInputElement>(null)
  // At once, not after a moment: who types fast loses no letter, and none is taken for a key.
  useLayoutEffect(() => input.current?.focus(), [])
  const fixed = useFixed()
  const { near, far } = useTargets(only ? [] : clusters, last)
  const switches = (fixed ? [] : clusters).map((one, i): Item => ({ title: one.name, hint: [clusterStateText(one), one.environment, i < 9 ? `Alt ${i + 1}` : ''].filter(Boolean).join(' · '), to: href(['c', one.id]) }))
  const copy: Item[] = cluster ? [{ title: t('palette.copyLink'), hint: t('palette.here'), to: '!copy', run: () => void copyText(appLink(cluster)) }] : []
  const here: Item[] = screenActions().map((action) => ({ title: action.title, hint: t('palette.here'), to: '!' + action.title, run: action.run, words: action.words, of: cluster }))
  const items: Item[] = only ? switches : [...here, ...copy, ...near, ...switches, ...far]
  const start = only ? items : recentFirst(items, recent)
  const link = linkItem(typed)
  const trace = cidItem(typed, cluster)
  const objectsFound = search(typed, start, limit)
  const found = link ? [link] : trace?.sure ? [trace.item, ...withKeyItem(typed, cluster, [])] : [...withKeyItem(typed, only ? undefined : cluster, objectsFound), ...(trace ? [trace.item] : [])]
  const active = Math.min(at, Math.max(found.length - 1, 0))
  useEffect(() => {
    list.current?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: 'nearest' })
  }, [active])
  const run = (item: Item | undefined) => {
    if (!item) return
    onClose()
    if (item.run) return item.run()
    if (!only) setRecent([{ title: item.title, hint: item.hint, to: item.to }, ...recent.filter((one) => one.to !== item.to)].slice(0, 8))
    go(item.to)
  }
  return (
    <Modal opened onClose={onClose} withinPortal={false} withCloseButton={false} size="lg" className="palette" aria-label={only ? t('keys.switcher') : t('keys.palette')}>
      <TextInput
        ref={input} data-autofocus size="sm" placeholder={only ? t('palette.clusters') : t('palette.all')} value={typed} role="combobox" aria-expanded aria-controls="palette" aria-activedescendant={`palette-${active}`}
        aria-label={only ? t('palette.clusters') : t('palette.all')}
        onChange={(event) => { setTyped(event.currentTarget.value); setAt(0) }}
        onKeyDown={(event) => {
          if (event.key === 'ArrowDown') setAt(Math.min(active + 1, found.length - 1))
          else if (event.key === 'ArrowUp') setAt(Math.max(active - 1, 0))
          else if (event.key === 'Enter' && event.altKey && found[active]?.words) void copyText(commandLine(found[active].of, found[active].words))
          else if (event.key === 'Enter') run(found[active])
          else return
          event.preventDefault()
        }}
      />
      <div className="options" role="listbox" id="palette" ref={list} aria-label={t('palette.found')}>
        {found.length === 0 && <p className="quiet" style={{ padding: 'var(--sb-3)' }}>{t('list.nothing')}</p>}
        {found.map((item, i) => (
          <div key={item.to + item.title} id={`palette-${i}`} role="option" aria-selected={i === active} onClick={() => run(item)} onMouseMove={() => setAt(i)}>
            <span className="grow cut">{item.title}</span><span className="quiet small cut">{item.hint}</span>
            {item.words && i === active && <span className="quiet small"><kbd>Alt</kbd> <kbd>Enter</kbd> {t('palette.command')}</span>}
          </div>
        ))}
      </div>
    </Modal>
  )
}

/** Two items can open the same address, so the title is compared too. */
function recentFirst(items: Item[], recent: readonly Item[]): Item[] {
  const used = recent.flatMap((one) => items.find((item) => item.to === one.to && item.title === one.title) ?? [])
  return [...used, ...items.filter((item) => !used.includes(item))]
}

/** A pasted link is opened: to a screen, or to add a cluster. */
function linkItem(typed: string): Item | undefined {
  const link = typed.trim()
  if (!/^signalbox:\/\//i.test(link)) return undefined
  return { title: t('palette.link'), hint: '', to: '!link', run: () => { if (!openLink(link)) go(href(['add'], { link })) } }
}

/** What happened under a pasted correlation id. Ours are sure to be one; clients may have made up others. */
function cidItem(typed: string, cluster: Cluster | undefined): { item: Item; sure: boolean } | undefined {
  const cid = typed.trim()
  if (!cluster || !sees(cluster, 'support') || !/^[\w.-]{8,64}$/.test(cid) || !/\d/.test(cid)) return undefined
  return { item: { title: t('palette.trace', { cid }), hint: cluster.name, to: traceAt(cluster.id, cid) }, sure: /^[0-9a-f]{32}$/.test(cid) }
}

/**
 * Adds the search for a business key to the matches: first if the text has a digit or = and is in no title, and otherwise last.
 * The item runs an action so that the value is not stored among the recent items.
 */
function withKeyItem(typed: string, cluster: Cluster | undefined, found: Item[]): Item[] {
  const key = typed.trim()
  if (!cluster || !sees(cluster, 'support') || key === '') return found
  const item = { title: t('businessKeys.find', { key }), hint: cluster.name, to: '!key', run: () => go(keyAt(cluster.id, key)) }
  const first = /\d|=/.test(key) && !found.some((one) => key.toLowerCase().split(/\s+/).every((word) => `${one.title} ${one.hint}`.toLowerCase().includes(word)))
  return first ? [item, ...found] : [...found, item]
}
