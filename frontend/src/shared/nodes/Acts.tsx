// What is done to nodes: another rotation or weight, a restart, removal. Each says what stops before
// it does, and offers itself as a command. Draining is followed by what the nodes tell, so
// it is shown again after a reload, and ended by putting the node online.
import { Button, Menu } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may } from '../../api/role'
import type { Cluster, Node } from '../../api/types'
import { go, href } from '../router/router'
import { Confirm } from '../ui/Confirm'
import { CopyCommand } from '../ui/CopyCommand'
import { notify, problemText } from '../ui/notice'
import { Failed } from '../ui/states'
import { type Key, t } from '../../text'
import { answers } from './node'
import { noneLeft, type Rotation, rotationOf, rotationText, rotationVerb } from './rotation'
import { runningOn, workStatus } from './runningWork'
import { Weight } from './Weight'
import { WorkList } from './Work'

/** What is done after a question; a weight has a form of its own. */
type Asked = Rotation | 'restart' | 'remove'
export type Act = Asked | 'weight'

interface Question {
  act: Asked
  nodes: Node[]
}
export type Wanted = Question | { act: 'weight'; nodes: Node[] }

/** What may be done to a node now; what may not is absent. */
export function actsOf(cluster: Cluster, node: Node): Act[] {
  const acts: Act[] = []
  if (may(cluster, 'operator')) {
    for (const one of ['draining', 'maintenance', 'online'] as const) if (node.rotation !== one) acts.push(one)
    acts.push('weight')
    if (node.supervised && answers(node)) acts.push('restart')
  }
  if (may(cluster, 'admin') && !node.local) acts.push('remove')
  return acts
}

const rotates = (act: Act): act is Rotation => act in rotationVerb

export const actText = (act: Act) => t(rotates(act) ? `rotation.do.${act}` : `node.do.${act}`)

function wordsOf(act: Asked, node: string): string[] {
  if (act === 'restart') return ['restart', node]
  return ['nodes', act === 'remove' ? 'remove' : rotationVerb[act], node]
}

interface Result {
  name: string
  error?: string
}

async function perform(cluster: Cluster, { act, nodes }: Question): Promise<Result[]> {
  const headers = confirmed(cluster)
  if (act === 'restart') {
    await api.beginRestart(cluster.id, { body: { nodes: nodes.map((node) => node.name) } }, { headers })
    return nodes.map(({ name }) => ({ name }))
  }
  const out: Result[] = []
  for (const { id, name } of nodes) {
    try {
      if (act === 'remove') await api.removeNode(cluster.id, { name: id }, { headers })
      else await api.setRotation(cluster.id, { name: id, body: { rotation: act } }, { headers })
      out.push({ name })
    } catch (error) {
      if (nodes.length === 1) throw error
      out.push({ name, error: problemText(error) })
    }
  }
  return out
}

/** Asks and does. `ask` opens the question, or acts at once where nothing stops. */
export function useActs(cluster: Cluster, all: readonly Node[], done?: (act: Act) => void): { ask: (wanted: Wanted) => void; dialog: ReactNode } {
  const queries = useQueryClient()
  const [wanted, setWanted] = useState<Question>()
  const [weighed, setWeighed] = useState<Node>()
  const [results, setResults] = useState<Result[]>()
  const act = useMutation({
    mutationFn: (next: Question) => perform(cluster, next),
    onSettled: () => void queries.invalidateQueries({ queryKey: ['c', cluster.id] }),
    onSuccess: (list, next) => {
      if (list.some((one) => one.error !== undefined)) {
        setWanted(next)
        setResults(list)
        return
      }
      setWanted(undefined)
      if (next.act === 'restart') go(href(['c', cluster.id, 'nodes', 'restart']))
      else notify(t('node.done', { name: list.map((one) => one.name).join(', '), rotation: next.act === 'remove' ? t('node.removed') : rotationText(next.act) }))
      done?.(next.act)
    },
  })
  const ask = (next: Wanted) => {
    act.reset()
    setResults(undefined)
    if (next.act === 'weight') {
      setWeighed(next.nodes[0])
      return
    }
    if (next.act === 'online' && !cluster.protected) {
      act.mutate(next)
      return
    }
    setWanted(next)
  }
  const close = () => setWanted(undefined)
  const question = wanted
    ? (
      <Ask cluster={cluster} wanted={wanted} all={all} busy={act.isPending} results={results} onConfirm={() => (results ? close() : act.mutate(wanted))} onClose={close}>
        {act.isError && <Failed error={act.error} />}
      </Ask>
    )
    : act.isError ? <Failed error={act.error} /> : null
  return { ask, dialog: weighed ? <Weight cluster={cluster} node={weighed} onClose={() => setWeighed(undefined)} /> : question }
}

interface AskProps {
  cluster: Cluster
  wanted: Question
  all: readonly Node[]
  busy: boolean
  results: Result[] | undefined
  children: ReactNode
  onConfirm: () => void
  onClose: () => void
}

function Ask({ cluster, wanted: { act, nodes: asked }, all, busy, results, children, onConfirm, onClose }: AskProps) {
  const nodes = asked.map((node) => all.find((one) => one.id === node.id) ?? node) // as they are now
  const names = nodes.map((node) => node.name)
  const stops = act !== 'online'
  const running = nodes.reduce((sum, node) => sum + node.in_flight, 0)
  const leader = nodes.find((node) => node.leader)
  const last = stops && act !== 'restart' && nodes.some((node) => node.rotation === 'online') && noneLeft(all, names)
  const alone = act === 'restart' && nodes.some((node) => node.rotation === 'online' && noneLeft(all, [node.name]))
  const title = t(`node.ask.${act}` as Key, { name: names.length === 1 ? names[0]! : t('node.many', { n: names.length }) })
  const command = <CopyCommand cluster={cluster} words={() => names.map((name) => wordsOf(act, name))} />
  return (
    <Confirm cluster={results ? undefined : cluster} title={title} action={results ? t('action.close') : actText(act)} busy={busy} aside={!results && command} onConfirm={onConfirm} onClose={onClose}>
      {names.length > 1 && <p><strong>{names.join(', ')}</strong></p>}
      {results
        ? <ul>{results.map((one) => <li key={one.name}>{one.name}: {one.error ?? t('node.ok')}</li>)}</ul>
        : (
          <>
            {(act === 'draining' || act === 'maintenance') && <p>{t('node.stops', { n: running })}</p>}
            {act === 'maintenance' && <p>{t('node.maintenance')}</p>}
            {act === 'restart' && <p>{t('node.restarts', { n: running })}</p>}
            {stops && nodes.map((node) => <WorkList key={node.id} work={node.work} />)}
            {act === 'remove' && <p>{t('node.removes')}</p>}
            {act === 'remove' && running > 0 && <div className="box bad" role="alert">{t('node.cut', { n: running })}</div>}
            {act === 'remove' && nodes.some((node) => node.rotation === 'online' && node.ready) && <div className="box warn">{t('node.drainFirst')}</div>}
            {leader && stops && !last && !alone && <div className="box warn">{t('node.leads', { name: leader.name })}</div>}
            {(last || alone) && <div className="box bad" role="alert">{t('node.last')}</div>}
          </>
        )}
      {children}
    </Confirm>
  )
}

/** Nodes that are out of rotation: how much still runs on them, and the way back. */
export function Drains({ cluster, nodes, ask }: { cluster: Cluster; nodes: readonly Node[]; ask: (wanted: Wanted) => void }) {
  const out = nodes.filter((node) => node.rotation !== 'online')
  if (out.length === 0) return null
  return <section aria-label={t('drains.title')}>{out.map((node) => <Drain key={node.id} cluster={cluster} node={node} ask={ask} />)}</section>
}

function Drain({ cluster, node, ask }: { cluster: Cluster; node: Node; ask: (wanted: Wanted) => void }) {
  const [most, setMost] = useState(1)
  const running = runningOn(node)
  if (running > most) setMost(running)
  return (
    <div className="box row wrap drain" style={{ paddingBlock: 'var(--sb-2)' }}>
      <strong>{node.name}</strong>
      <span className={'rotation ' + node.rotation}>{rotationOf(node)}</span>
      {running > 0 && <span className="bar-track" aria-hidden><span style={{ width: `${Math.round(100 * (1 - running / most))}%` }} /></span>}
      <span className="grow" role="status">{answers(node) ? workStatus(node.work, node.in_flight) : t('drains.mute')}</span>
      {may(cluster, 'operator') && <CopyCommand cluster={cluster} words={['nodes', 'online', node.name]} />}
      {may(cluster, 'operator') && <Button variant="default" onClick={() => ask({ act: 'online', nodes: [node] })}>{t('rotation.do.online')}<span className="sr"> {node.name}</span></Button>}
      <WorkList work={node.work} />
    </div>
  )
}

/** The menu of what may be done to a node. */
export function Acts({ cluster, node, ask }: { cluster: Cluster; node: Node; ask: (wanted: Wanted) => void }) {
  const acts = actsOf(cluster, node)
  if (acts.length === 0) return null
  return (
    <Menu position="bottom-end">
      <Menu.Target><Button variant="default" size="compact-xs" aria-label={t('node.actOn', { name: node.name })}>{t('node.act')} ▾</Button></Menu.Target>
      <Menu.Dropdown>{acts.map((act) => <Menu.Item key={act} {...(act === 'remove' && { color: 'red' })} onClick={() => ask({ act, nodes: [node] })}>{actText(act)}</Menu.Item>)}</Menu.Dropdown>
    </Menu>
  )
}
