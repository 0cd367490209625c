// The app's own settings on this machine.
import { Button, Input, NumberInput, SegmentedControl, Select, Switch } from '@mantine/core'
import { useMutation, useQueryClient } from '@tanstack/react-query'
import { exportPath, useOwnList, useSettings, useWindowSettings } from '../../api/clusters'
import { saveFile } from '../../api/files'
import { call } from '../../api/http'
import { useApp } from '../../api/queries'
import type { Settings, ShellInfo, WindowSettings } from '../../api/types'
import { href } from '../../shared/router/router'
import { notify } from '../../shared/ui/notice'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Failed, Shown } from '../../shared/ui/states'
import { type Language, languageNames, setLanguage, t, useLanguage } from '../../text'
import { type Look, looks, useLook } from '../../theme/mode'
import { Size } from './Size'
import { VaultPart } from './Vault'

export default function Preferences() {
  const app = useApp()
  const own = useOwnList()
  return (
    <div className="page" style={{ maxWidth: 720, width: '100%', margin: '0 auto' }}>
      <PageHeader title={t('prefs.title')} help={t('settings.help')}>
        {own && <Button variant="default" component="a" href={href(['about'])}>{t('about.title')}</Button>}
      </PageHeader>
      <Page />
      {own && <><VaultPart /><Lock /></>}
      {app.data?.shell && <WindowPart can={app.data.shell} />}
      {own && <Lists />}
    </div>
  )
}

function Page() {
  const language = useLanguage()
  const [look, setLook] = useLook()
  return (
    <section aria-labelledby="page">
      <h2 id="page">{t('prefs.page')}</h2>
      <div style={{ display: 'grid', gap: 'var(--sb-3)', justifyItems: 'start' }}>
        <Select label={t('prefs.language')} w={240} allowDeselect={false} value={language} data={(Object.keys(languageNames) as Language[]).map((one) => ({ value: one, label: languageNames[one] }))} onChange={(next) => { if (next) setLanguage(next as Language) }} />
        <div>
          <Input.Label id="look" labelElement="div" size="xs" display="block">{t('prefs.look')}</Input.Label>
          <SegmentedControl aria-labelledby="look" value={look} data={looks.map((one) => ({ value: one, label: t(`look.${one}`) }))} onChange={(next) => setLook(next as Look)} />
        </div>
      </div>
    </section>
  )
}

function Lock() {
  const settings = useSettings()
  const queries = useQueryClient()
  const save = useMutation({
    mutationFn: (body: Settings) => call<Settings>('settings', { method: 'PUT', body }),
    onSuccess: (next) => {
      queries.setQueryData(['settings'], next)
      notify(t('prefs.saved'))
    },
  })
  return (
    <Shown of={settings}>
      {(now) => (
        <div style={{ marginTop: 'var(--sb-4)' }}>
          <NumberInput
            label={t('prefs.lock')} description={t('prefs.lock.help')} w={360} min={0} max={1440} allowDecimal={false} allowNegative={false} defaultValue={now.idle_lock_minutes}
            onBlur={(event) => {
              const minutes = Number(event.currentTarget.value)
              if (event.currentTarget.value !== '' && minutes !== now.idle_lock_minutes) save.mutate({ ...now, idle_lock_minutes: minutes })
            }}
          />
          {save.isError && <Failed error={save.error} />}
        </div>
      )}
    </Shown>
  )
}

const policies = ['never', 'on-demand', 'always'] as const

function WindowPart({ can }: { can: ShellInfo }) {
  const settings = useWindowSettings(can.notifications || can.gpu)
  const queries = useQueryClient()
  const save = useMutation({
    mutationFn: (body: WindowSettings) => call<WindowSettings>('shell/settings', { method: 'PUT', body }),
    onSuccess: (next) => {
      queries.setQueryData(['shell', 'settings'], next)
      notify(t('prefs.saved'))
    },
  })
  return (
    <section aria-labelledby="window">
      <h2 id="window">{t('prefs.window')}</h2>
      <Size />
      <Shown of={settings}>
        {(now) => (
          <div style={{ display: 'grid', gap: 'var(--sb-3)', justifyItems: 'start', marginTop: 'var(--sb-3)' }}>
            {can.notifications && <Switch label={t('prefs.notifications')} checked={now.notifications} onChange={(event) => save.mutate({ ...now, notifications: event.currentTarget.checked })} />}
            {can.gpu && <Select label={t('prefs.gpu')} description={t('prefs.gpu.help')} w={360} allowDeselect={false} value={now.gpu} data={policies.map((one) => ({ value: one, label: t(`prefs.gpu.${one}`) }))} onChange={(next) => { if (next) save.mutate({ ...now, gpu: next as WindowSettings['gpu'] }) }} />}
            {save.isError && <Failed error={save.error} />}
          </div>
        )}
      </Shown>
    </section>
  )
}

function Lists() {
  const save = useMutation({ mutationFn: () => saveFile('signalbox-clusters.json', { path: exportPath([]) }, t('export.go')) })
  return (
    <section aria-labelledby="lists">
      <h2 id="lists">{t('prefs.clusters')}</h2>
      <p className="quiet">{t('prefs.clusters.help')} {t('export.list.help')}</p>
      <div className="row wrap">
        <Button variant="default" loading={save.isPending} onClick={() => save.mutate()}>{t('prefs.exportAll')}</Button>
        <Button variant="default" component="a" href={href(['add'], { by: 'file' })}>{t('prefs.import')}</Button>
      </div>
      {save.isError && <Failed error={save.error} />}
    </section>
  )
}
