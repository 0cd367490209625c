// The header of every screen: title, status, a few buttons, and a menu for everything else.
import { Button, Menu } from '@mantine/core'
import { Ellipsis } from 'lucide-react'
import { type ReactNode, type Ref, useState } from 'react'
import { t } from '../../text'
import { type Command, CommandHelp, CopyCommand } from './CopyCommand'
import { Dialog } from './Dialog'

/** An entry of the header's menu: a link (`to`) or an action (`run`). */
export interface MenuEntry {
  title: string
  to?: string
  run?: () => void
  /** Destructive entries are red and come last. */
  danger?: boolean
}

interface PageHeaderProps {
  title: ReactNode
  status?: ReactNode
  /** One line below the title. */
  help?: ReactNode
  /** The equivalent CLI command, which the menu offers. */
  command?: Command | false | undefined
  /** Rare and destructive actions, such as Duplicate, Rename and Delete. */
  menu?: readonly (MenuEntry | false | undefined)[]
  /** Makes the title focusable, for a screen that replaces another without navigation. */
  titleRef?: Ref<HTMLHeadingElement>
  /** The frequent actions. At most one is filled, and it comes last. */
  children?: ReactNode
}

export function PageHeader({ title, status, help, command, menu = [], titleRef, children }: PageHeaderProps): ReactNode {
  const [showsCommand, setShowsCommand] = useState(false)
  const entries = [...menu, command && { title: t('command.show'), run: () => setShowsCommand(true) }].filter((entry) => !!entry)
  return (
    <div className="head">
      <div className="grow">
        <div className="head-title"><h1 ref={titleRef} tabIndex={titleRef ? -1 : undefined}>{title}</h1>{status}</div>
        {help && <div className="quiet">{help}</div>}
      </div>
      <div className="actions">{children}{entries.length > 0 && <MoreMenu entries={entries} />}</div>
      {showsCommand && command && (
        <Dialog title={t('command.title')} size="lg" onClose={() => setShowsCommand(false)}>
          <CopyCommand {...command} open />
          <CommandHelp cluster={command.cluster} />
        </Dialog>
      )}
    </div>
  )
}

function MoreMenu({ entries }: { entries: readonly MenuEntry[] }) {
  const safe = entries.filter((entry) => !entry.danger)
  const destructive = entries.filter((entry) => entry.danger)
  return (
    <Menu position="bottom-end">
      <Menu.Target><Button variant="default" px="sm" aria-label={t('action.more')} title={t('action.more')}><Ellipsis size={16} aria-hidden /></Button></Menu.Target>
      <Menu.Dropdown>
        {safe.map(item)}
        {safe.length > 0 && destructive.length > 0 && <Menu.Divider />}
        {destructive.map(item)}
      </Menu.Dropdown>
    </Menu>
  )
}

function item({ title, to, run, danger }: MenuEntry) {
  if (to) return <Menu.Item key={title} component="a" href={to}>{title}</Menu.Item>
  return <Menu.Item key={title} className={danger ? 'menu-danger' : ''} onClick={run}>{title}</Menu.Item>
}
