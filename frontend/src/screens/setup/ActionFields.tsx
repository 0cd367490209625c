// The fields that only one action has.
import { Autocomplete, Button, Checkbox, FileButton, PasswordInput, Radio, Select, TextInput } from '@mantine/core'
import { useEffect, useRef } from 'react'
import { useNodes } from '../../api/queries'
import type { Cluster } from '../../api/types'
import { SingleHost } from '../../shared/nodes/SingleHost'
import { bytes, t } from '../../text'
import { type FieldsProps, Setting } from './HostFields'
import { nameError } from './names'

export function InitFields(props: FieldsProps) {
  const { plan, change } = props
  return (
    <>
      <Setting {...props} name="cluster" label={t('setup.cluster')} />
      <PasswordInput label={t('setup.password')} description={t('setup.password.help')} autoComplete="new-password" value={plan.password} onChange={(event) => change({ password: event.currentTarget.value })} />
      <PasswordInput
        label={t('setup.password.again')} autoComplete="new-password" value={plan.repeated} error={plan.repeated && plan.repeated !== plan.password ? t('setup.password.differs') : undefined}
        onChange={(event) => change({ repeated: event.currentTarget.value })}
      />
    </>
  )
}

/** Stands for a pasted token in the list of clusters; an ID never has this form. */
const byToken = '-'

export function JoinFields({ clusters, forwarded, ...props }: FieldsProps & { clusters: Cluster[]; forwarded: boolean }) {
  const { plan, change } = props
  const cluster = clusters.find((one) => one.id === plan.cluster)
  const choices = [...clusters.map((one) => ({ value: one.id, label: one.name })), { value: byToken, label: t('setup.byToken') }]
  return (
    <>
      {clusters.length > 0 && <Select readOnly={forwarded} label={t('column.cluster')} allowDeselect={false} data={choices} value={plan.cluster || byToken} onChange={(value) => change({ cluster: value === byToken ? '' : value ?? '' })} />}
      {cluster && <SingleHost cluster={cluster} />}
      {!cluster && <PasswordInput label={t('setup.token')} description={t('setup.token.help')} autoComplete="off" value={plan.token} onChange={(event) => change({ token: event.currentTarget.value })} />}
      {plan.action === 'replace' && (cluster
        ? <FailedNode {...props} cluster={cluster} />
        : <TextInput label={t('setup.failed')} description={t('setup.failed.help')} value={plan.replaces} error={nameError(plan.replaces)} onChange={(event) => change({ replaces: event.currentTarget.value })} />)}
    </>
  )
}

function FailedNode({ plan, change, cluster }: FieldsProps & { cluster: Cluster }) {
  const failed = useNodes(cluster.id).data?.filter((node) => node.state !== 'up').map((node) => node.name) ?? []
  return <Autocomplete label={t('setup.failed')} description={t('setup.failed.help')} data={failed} value={plan.replaces} error={nameError(plan.replaces)} onChange={(replaces) => change({ replaces })} />
}

/** Uses the page's own file input, which can read a backup of any size in slices. `rejected` refers to the passphrase. */
export function RestoreFields({ plan, change, rejected }: FieldsProps & { rejected: boolean }) {
  const passphrase = useRef<HTMLInputElement>(null)
  useEffect(() => {
    if (rejected) passphrase.current?.focus()
  }, [rejected])
  return (
    <>
      <div className="row">
        <FileButton accept=".sbx" inputProps={{ 'aria-label': t('backup.pick') }} onChange={(file) => { if (file) change({ file }) }}>{(open) => <Button variant="default" {...open}>{t('backup.pick')}</Button>}</FileButton>
        {plan.file && <span className="cut">{plan.file.name} <span className="quiet">{bytes(plan.file.size)}</span></span>}
      </div>
      <PasswordInput ref={passphrase} label={t('backup.passphrase')} error={rejected && t('setup.passphrase.wrong')} autoComplete="off" value={plan.passphrase} onChange={(event) => change({ passphrase: event.currentTarget.value })} />
      <div className="quiet small">{t('resume.access')}</div>
      <Checkbox label={t('setup.replaceCluster')} description={t('setup.replaceCluster.help')} checked={plan.replaceCluster} onChange={(event) => change({ replaceCluster: event.currentTarget.checked })} />
      <Checkbox label={t('setup.paused')} description={t('setup.paused.help')} checked={plan.paused} onChange={(event) => change({ paused: event.currentTarget.checked })} />
      {plan.paused && (
        <Radio.Group label={t('setup.tunnels')} value={plan.tunnels} onChange={(value) => change({ tunnels: value === 'start' ? 'start' : 'wait' })}>
          <Radio mt="xs" value="wait" label={t('setup.tunnels.wait')} />
          <Radio mt="xs" value="start" label={t('setup.tunnels.start')} />
        </Radio.Group>
      )}
      {!plan.paused && <Checkbox label={t('setup.stopped')} description={t('restore.warn')} checked={plan.oldNodesStopped} onChange={(event) => change({ oldNodesStopped: event.currentTarget.checked })} />}
    </>
  )
}
