// A box becomes a node: a token and the command to type on the box, boxes that wait for a
// word, and how far those are that came in.
import { Button, NumberInput, Select, Switch, TextInput } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import * as api from '../../api/operations'
import { confirmed, may, sees } from '../../api/role'
import type { Cluster, CreateJoinToken, JoinToken, NewJoinToken, Node, WaitingBox } from '../../api/types'
import { DecideJoin } from '../../shared/nodes/DecideJoin'
import { nodePath } from '../../shared/nodes/node'
import { SingleHost } from '../../shared/nodes/SingleHost'
import { href } from '../../shared/router/router'
import { commandLine } from '../../shared/ui/command'
import { Confirm } from '../../shared/ui/Confirm'
import { CopyCommand, ShellLine } from '../../shared/ui/CopyCommand'
import { Dialog } from '../../shared/ui/Dialog'
import { PageHeader } from '../../shared/ui/PageHeader'
import { actorLabel, originLabel } from '../../shared/ui/recorded'
import { Blank, Failed, Shown } from '../../shared/ui/states'
import { Ago, At } from '../../shared/ui/time'
import { type Key, number, roleName, t } from '../../text'
import { joinStep, joinSteps } from './facts'
import { useJoinRequests, useJoinTokens, useTopology } from './queries'

/** Where the packages keep a node. */
const folder = '/var/lib/signalbox'
const lives = [900, 3_600, 28_800, 86_400, 604_800, 2_592_000]
/** Nodes that came in within this time are shown with their steps. */
const fresh = 60 * 60 * 1000

export default function Join({ cluster }: { cluster: Cluster }) {
  return (
    <div className="page">
      <PageHeader title={t('join.title')} help={t('join.help')}>
        {may(cluster, 'admin') && <Button component="a" href={href(['setup'], { action: 'join', cluster: cluster.id })}>{t('setup.title')}</Button>}
      </PageHeader>
      {sees(cluster, 'admin') ? <Inside cluster={cluster} /> : <Blank title={t('error.title.forbidden')}><p>{t('role.needs', { role: roleName('admin') })}</p></Blank>}
    </div>
  )
}

function Inside({ cluster }: { cluster: Cluster }) {
  const requests = useJoinRequests(cluster.id)
  const tokens = useJoinTokens(cluster.id)
  const topology = useTopology(cluster.id)
  const waiting = requests.data?.filter((one) => one.state === 'waiting') ?? []
  const came = topology.data?.nodes.filter((node) => Date.now() - Date.parse(node.joined) < fresh) ?? []
  return (
    <>
      <SingleHost cluster={cluster} />
      {(waiting.length > 0 || requests.isError) && (
        <section aria-label={t('join.waiting')}>
          <h2 style={{ marginTop: 0 }}>{t('join.waiting')}</h2>
          <Shown of={requests}>{() => <div className="halves">{waiting.map((box) => <Waiting key={box.id} cluster={cluster} box={box} />)}</div>}</Shown>
        </section>
      )}
      <div className="halves">
        {may(cluster, 'admin') && <Create cluster={cluster} />}
        <section>
          <h2>{t('join.without')}</h2>
          <p>{t('join.without.help')}</p>
          <HostSteps how="--discover" />
          {waiting.length === 0 && <p className="quiet" role="status" style={{ marginTop: 'var(--sb-2)' }}>{t('join.nobody')}</p>}
        </section>
      </div>
      {came.length > 0 && (
        <section aria-label={t('join.came')}>
          <h2>{t('join.came')}</h2>
          <ul className="steps">
            {came.map((node) => <Came key={node.id} cluster={cluster} node={node} all={topology.data?.nodes ?? []} />)}
          </ul>
        </section>
      )}
      <Tokens cluster={cluster} tokens={tokens} />
    </>
  )
}

function Waiting({ cluster, box }: { cluster: Cluster; box: WaitingBox }) {
  const [asked, setAsked] = useState<'approve' | 'refuse'>()
  return (
    <div className="box" data-box={box.name}>
      <div className="row wrap"><strong className="grow">{box.name}</strong><span className="quiet small">{t('join.from', { address: box.addr })} · <Ago at={box.asked} /></span></div>
      <div className="join-code" aria-label={t('join.code')}>{box.code}</div>
      <p className="small">{t('join.compare')}</p>
      <div className="row wrap">
        {may(cluster, 'admin') && <Button onClick={() => setAsked('approve')}>{t('join.approve')}<span className="sr"> {box.name}</span></Button>}
        {may(cluster, 'admin') && <Button variant="default" onClick={() => setAsked('refuse')}>{t('join.refuse')}<span className="sr"> {box.name}</span></Button>}
        {may(cluster, 'admin') && <CopyCommand cluster={cluster} words={['joins', 'approve', box.name, '--code', box.code]} />}
        <span className="quiet small">{t('join.until')} <At at={box.expires} /></span>
      </div>
      {asked && <DecideJoin cluster={cluster} request={box} verb={asked} onClose={() => setAsked(undefined)} />}
    </div>
  )
}

function Create({ cluster }: { cluster: Cluster }) {
  const queries = useQueryClient()
  const [want, setWant] = useState<Required<CreateJoinToken>>({ ttl_seconds: 3_600, uses: 1, approve: false, witness: false, note: '' })
  const [made, setMade] = useState<NewJoinToken>()
  const create = useMutation({
    mutationFn: () => api.createJoinToken(cluster.id, { body: want }, { headers: confirmed(cluster) }),
    onSuccess: (token) => {
      setMade(token)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'join-tokens'] })
    },
  })
  const words = ['token', 'create', '--ttl', `${want.ttl_seconds / 60}m`, '--uses', String(want.uses), want.approve && '--approve', ...(want.note ? ['--note', want.note] : [])]
  return (
    <section>
      <h2>{t('join.token')}</h2>
      <form className="form" onSubmit={(event) => { event.preventDefault(); create.mutate() }}>
        <Select label={t('join.ttl')} allowDeselect={false} value={String(want.ttl_seconds)} data={lives.map((life) => ({ value: String(life), label: t(`join.ttl.${life}` as Key) }))} onChange={(value) => setWant({ ...want, ttl_seconds: Number(value) })} />
        <NumberInput label={t('join.uses')} value={want.uses} min={1} max={1000} allowDecimal={false} onChange={(value) => setWant({ ...want, uses: typeof value === 'number' && value >= 1 ? value : 1 })} />
        <Switch label={t('join.approval')} description={t('join.approval.help')} checked={want.approve} onChange={(event) => setWant({ ...want, approve: event.currentTarget.checked })} />
        <TextInput label={t('join.note')} value={want.note} maxLength={200} onChange={(event) => setWant({ ...want, note: event.currentTarget.value })} />
        <div className="row"><Button type="submit" loading={create.isPending}>{t('join.create')}</Button><CopyCommand cluster={cluster} words={words} /></div>
        {create.isError && <Failed error={create.error} />}
      </form>
      {made && <Made token={made} onClose={() => setMade(undefined)} />}
    </section>
  )
}

/** The commands for the new host, as in the installation guide. `how` is a token or --discover. */
function HostSteps({ how }: { how: string }) {
  return (
    <ol className="join-host">
      <li><p>{t('join.host.install')}</p></li>
      <li><p>{t('join.host.join')}</p><ShellLine line={'runuser -u signalbox -- ' + commandLine(undefined, ['join', how, '--dir', folder])} /></li>
      <li><p>{t('join.host.start')}</p><ShellLine line="systemctl enable --now signalbox" /></li>
    </ol>
  )
}

/** The one time that a token is shown. */
function Made({ token, onClose }: { token: NewJoinToken; onClose: () => void }) {
  return (
    <Dialog onClose={onClose} title={t('join.made')} size="xl">
      <p>{t('join.once')}</p>
      <HostSteps how={token.token} />
      <p>{t('setup.waiting')}</p>
      <CopyCommand open words={['setup', 'LINK', '--join', token.token]} />
      <p style={{ marginTop: 'var(--sb-3)' }}>{t('join.good', { n: token.uses })} <At at={token.expires} />. {token.approve && t('join.then')}</p>
      <p className="quiet">{t('join.watch')}</p>
      <div className="row end"><Button variant="default" onClick={onClose}>{t('action.close')}</Button></div>
    </Dialog>
  )
}

function Came({ cluster, node, all }: { cluster: Cluster; node: Node; all: readonly Node[] }) {
  const done = joinStep(node, all, cluster.status?.status.revision ?? 0)
  return (
    <li data-came={node.name} data-now={done < joinSteps.length || undefined}>
      <span className="n" aria-hidden>{done === joinSteps.length ? '✓' : ''}</span>
      <a className="cut" href={href(nodePath(cluster.id, node.name))}><strong>{node.name}</strong></a>
      <ul className="chain">{joinSteps.map((step, i) => <li key={step} data-done={i < done || undefined} data-now={i === done || undefined}>{t(`join.step.${step}`)}</li>)}</ul>
      <span className="small quiet">{node.joining && <>{t('join.notStarted')} · </>}<Ago at={node.joined} /></span>
    </li>
  )
}

function Tokens({ cluster, tokens }: { cluster: Cluster; tokens: ReturnType<typeof useJoinTokens> }) {
  const queries = useQueryClient()
  const [wanted, setWanted] = useState<JoinToken>()
  const revoke = useMutation({
    mutationFn: (id: string) => api.deleteJoinToken(cluster.id, { id }, { headers: confirmed(cluster) }),
    onSuccess: () => {
      setWanted(undefined)
      void queries.invalidateQueries({ queryKey: ['c', cluster.id, 'join-tokens'] })
    },
  })
  const state = (token: JoinToken) => (Date.parse(token.expires) < Date.now() ? t('join.over') : token.left === 0 ? t('join.used') : t('join.open'))
  return (
    <section style={{ paddingBottom: 'var(--sb-4)' }}>
      <h2>{t('join.tokens')}</h2>
      <Shown of={tokens}>
        {(list) => (list.length === 0
          ? <p className="quiet">{t('join.noTokens')}</p>
          : (
            <table className="plain">
              <thead><tr><th>{t('join.id')}</th><th>{t('column.state')}</th><th>{t('join.left')}</th><th>{t('join.by')}</th><th>{t('join.expires')}</th><th>{t('join.note')}</th><th><span className="sr">{t('node.act')}</span></th></tr></thead>
              <tbody>
                {list.map((token) => (
                  <tr key={token.id}>
                    <td className="mono">{token.id}</td><td>{state(token)}{token.approve && <> · {t('join.needsWord')}</>}</td>
                    <td>{t('join.leftOf', { left: number(token.left), uses: number(token.uses) })}</td><td>{actorLabel(token.by)}</td><td><At at={token.expires} /></td><td>{token.by === 'local' ? originLabel(token.note) : token.note}</td>
                    <td className="right">{may(cluster, 'admin') && <Button variant="default" size="compact-xs" aria-label={t('join.revokeOne', { id: token.id })} onClick={() => { revoke.reset(); setWanted(token) }}>{t('join.revoke')}</Button>}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          ))}
      </Shown>
      {wanted && (
        <Confirm cluster={cluster} title={t('join.revokeOne', { id: wanted.id })} action={t('join.revoke')} busy={revoke.isPending} aside={<CopyCommand cluster={cluster} words={['token', 'revoke', wanted.id]} />} onConfirm={() => revoke.mutate(wanted.id)} onClose={() => setWanted(undefined)}>
          <p>{t('join.revoke.help')}</p>
          {revoke.isError && <Failed error={revoke.error} />}
        </Confirm>
      )}
    </section>
  )
}
