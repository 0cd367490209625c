// The top bar: cluster switcher, health, search, account and menu.
import { Menu } from '@mantine/core'
import { BookOpen, Check, ChevronsUpDown, CircleUser, Menu as MenuIcon, Search, SlidersHorizontal } from 'lucide-react'
import { useFixed } from '../api/queries'
import type { Cluster } from '../api/types'
import { manualHref } from '../shared/router/manual'
import { href, type Route } from '../shared/router/router'
import { ClusterTile } from '../shared/ui/ClusterTile'
import { type Language, languageNames, roleName, setLanguage, t, useLanguage } from '../text'
import { looks, useLook } from '../theme/mode'
import { Health } from './Health'
import { topicOf } from './manual'

export type Overlay = 'palette' | 'switcher' | 'help'

export function TopBar({ clusters, cluster, route, onOpen }: { clusters: Cluster[]; cluster: Cluster | undefined; route: Route; onOpen: (what: Overlay) => void }) {
  const fixed = useFixed()
  const name = cluster && <ClusterName cluster={cluster} />
  return (
    <div className="bar">
      <a href={href([])} className="bar-brand" title={fixed ? t('place.overview') : t('home.title')}>
        <img src="./icon.svg" width={20} height={20} alt="" /><span>Signalbox</span>
      </a>
      {fixed
        ? <span className="bar-cluster">{name}</span>
        : <button type="button" className="bar-cluster bar-button" aria-haspopup="dialog" onClick={() => onOpen('switcher')}>{name ?? t('shell.choose', { n: clusters.length })}<ChevronsUpDown size={14} className="quiet" aria-hidden /></button>}
      {cluster && <Health cluster={cluster} />}
      {cluster?.read_only && <span className="tag">{t('shell.readOnly')}</span>}
      <div className="bar-end">
        <button type="button" className="bar-button bar-search" aria-haspopup="dialog" onClick={() => onOpen('palette')}>
          <Search size={14} aria-hidden /><span className="bar-label grow">{t('shell.find')}</span><kbd>{t('keys.ctrl')} K</kbd>
        </button>
        {cluster?.signed_in_as && (
          <a className="bar-button bar-account" href={href(['c', cluster.id, 'sign-in'])} title={t('shell.account', { name: cluster.signed_in_as, role: roleName(cluster.role) })}>
            <CircleUser size={16} aria-hidden /><span className="bar-label cut">{cluster.signed_in_as}</span>
          </a>
        )}
        {cluster && !fixed && <a className="bar-button" href={href(['c', cluster.id, 'settings'])} aria-label={t('settings.title')} title={t('settings.title')}><SlidersHorizontal size={16} aria-hidden /></a>}
        <a className="bar-button" href={manualHref(topicOf(route, !!cluster?.signed_in_as), cluster?.id)} aria-label={t('manual.title')} title={t('manual.open')}><BookOpen size={16} aria-hidden /></a>
        <AppMenu fixed={fixed} onHelp={() => onOpen('help')} />
      </div>
    </div>
  )
}

function ClusterName({ cluster }: { cluster: Cluster }) {
  return (
    <>
      <ClusterTile cluster={cluster} />
      <span className="cut">{cluster.name}</span>
      {cluster.environment && <span className="tag">{cluster.environment}</span>}
      {cluster.tag && <span className="tag">{cluster.tag}</span>}
    </>
  )
}

/** A node's own console (fixed) has no cluster list, and so none of the entries that manage one. */
function AppMenu({ fixed, onHelp }: { fixed: boolean; onHelp: () => void }) {
  const [look, setLook] = useLook()
  const language = useLanguage()
  return (
    <Menu position="bottom-end" width={220} withinPortal={false} checkIcon={<Check size={14} aria-hidden />}>
      <Menu.Target><button type="button" className="bar-button" aria-label={t('shell.menu')} title={t('shell.menu')}><MenuIcon size={16} aria-hidden /></button></Menu.Target>
      <Menu.Dropdown>
        <Menu.Label>{t('shell.look')}</Menu.Label>
        {looks.map((one) => <Menu.RadioItem key={one} value={one} checked={look === one} closeMenuOnClick onChange={() => setLook(one)}>{t(`look.${one}`)}</Menu.RadioItem>)}
        <Menu.Label>{t('shell.language')}</Menu.Label>
        {(Object.keys(languageNames) as Language[]).map((one) => <Menu.RadioItem key={one} value={one} lang={one} checked={language === one} closeMenuOnClick onChange={() => setLanguage(one)}>{languageNames[one]}</Menu.RadioItem>)}
        <Menu.Divider />
        <Menu.Item onClick={onHelp} rightSection={<kbd>?</kbd>}>{t('keys.title')}</Menu.Item>
        {!fixed && (
          <>
            <Menu.Item component="a" href={href(['add'])}>{t('add.title')}</Menu.Item>
            <Menu.Item component="a" href={href(['preferences'])}>{t('prefs.title')}</Menu.Item>
            <Menu.Item component="a" href={href(['about'])}>{t('about.title')}</Menu.Item>
          </>
        )}
      </Menu.Dropdown>
    </Menu>
  )
}
