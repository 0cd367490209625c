import { Fragment } from 'react'
import { useFixed } from '../api/queries'
import { Dialog } from '../shared/ui/Dialog'
import { kindTitle } from '../shared/ui/kinds'
import { type Key, t } from '../text'
import { kindKeys, places } from './places'

type Shortcut = [keys: string[], action: string]

const general: [string[], Key][] = [
  [['Ctrl', 'K'], 'keys.palette'],
  [['c'], 'keys.switcher'],
  [['Alt', '1…9'], 'keys.nth'],
  [['?'], 'keys.title'],
  [['/'], 'keys.search'],
  [['f'], 'keys.filter'],
  [['n'], 'keys.new'],
  [['Ctrl', 'S'], 'keys.save'],
  [['Ctrl', 'Z'], 'keys.undo'],
  [['Alt', 'Enter'], 'keys.command'],
  [['↑', '↓'], 'keys.rows'],
  [['Enter'], 'keys.open'],
  [['Space'], 'keys.select'],
  [['Esc'], 'keys.close'],
  [['g', 'h'], 'home.title'],
]

export function KeySheet({ onClose }: { onClose: () => void }) {
  const fixed = useFixed()
  const list: Key[] = ['keys.switcher', 'keys.nth', 'home.title'] // what only a list of clusters has
  const pages: Shortcut[] = [
    ...places.map((place): Shortcut => [['g', place.key], t(place.title)]),
    ...[...kindKeys].map(([kind, key]): Shortcut => [['g', key], kindTitle(kind)]),
  ]
  return (
    <Dialog onClose={onClose} title={t('keys.title')} size="xl" yOffset="4vh">
      <div className="key-sheet">
        <Shortcuts list={general.filter(([, what]) => !fixed || !list.includes(what)).map(([keys, what]) => [keys, t(what)])} />
        <Shortcuts list={pages.toSorted(([, a], [, b]) => a.localeCompare(b))} />
      </div>
    </Dialog>
  )
}

function Shortcuts({ list }: { list: Shortcut[] }) {
  return (
    <div className="keys">
      {list.map(([keys, what]) => <Fragment key={keys.join(' ')}><span>{keys.map((key) => <kbd key={key}>{key === 'Ctrl' ? t('keys.ctrl') : key}</kbd>)}</span><span>{what}</span></Fragment>)}
    </div>
  )
}
