// The input of a secret, which can be set and replaced but never read.
import { Button, PasswordInput, Select, Textarea, TextInput } from '@mantine/core'
import { type ClipboardEvent, useState } from 'react'
import { getAt, pointerOf } from '../../api/pointer'
import { t } from '../../text'
import { same } from '../values/diff'
import { useForm } from './context'
import './form.css'
import type { InputProps } from './inputProps'
import { type Encoding, fieldEncoding, schemes } from './secrets'

/** The open input. It never starts with the stored secret, so ciphertext cannot be edited. */
interface Entry {
  /** 'clear', or the scheme of a reference. */
  source: string
  text: string
  focus: boolean
  /** The form's value for this entry. Any other value means a save, an undo or an edit elsewhere. */
  value: unknown
}

export function SecretInput({ field, at, id, label = field.title, encoding = fieldEncoding }: InputProps & { encoding?: Encoding }) {
  const { spec, stored, faults, readOnly, change } = useForm()
  const value = getAt(spec, at)
  const secret = encoding.read(value)
  const unsaved = typeof secret === 'string' ? { source: 'clear', text: secret, focus: secret === '', value } : undefined
  const [entry, setEntry] = useState<Entry | undefined>(unsaved)
  if (entry ? !same(entry.value, value) : unsaved) setEntry(unsaved)
  if (readOnly || !entry) {
    const action = secret === undefined ? t('secret.set') : t('secret.replace')
    const reference = typeof secret === 'object' ? secret.ref : ''
    return (
      <div className="row grow">
        <span className={secret === undefined ? 'quiet' : ''}>{secret === undefined ? t('secret.unset') : reference.startsWith('sealed:') ? t('secret.sealed') : reference}</span>
        {!readOnly && <Button id={id} variant="default" aria-label={`${action}: ${label}`} onClick={() => setEntry({ source: 'clear', text: '', focus: true, value })}>{action}</Button>}
        {!readOnly && secret !== undefined && encoding === fieldEncoding && <Button variant="subtle" color="red" onClick={() => change(at, undefined)}>{t('secret.clear')}</Button>}
      </div>
    )
  }
  const before = getAt(stored, at)
  const kept = typeof encoding.read(before) === 'object' ? before : undefined
  const enter = (source: string, text: string) => {
    // An empty input retains the stored secret; only Remove deletes it.
    const next = text === '' ? kept ?? encoding.write(undefined) : encoding.write(source === 'clear' ? text : { ref: `${source}:${text}` })
    setEntry({ source, text, focus: true, value: next })
    change(at, next)
  }
  const cancel = () => {
    change(at, kept)
    setEntry(undefined)
  }
  return (
    <div className="row grow secret-entry">
      <SecretText key={entry.source} id={id} label={label} entry={entry} multiline={field.multiline} error={faults.has(pointerOf(at))} onText={(text) => enter(entry.source, text)} />
      {field.passphrase ? <Confirmation of={entry.text} /> : (
        <Select
          w={170} aria-label={t('secret.how')} allowDeselect={false} value={entry.source} onChange={(source) => enter(source ?? 'clear', '')}
          data={[{ value: 'clear', label: t('secret.type') }, ...schemes.map((scheme) => ({ value: scheme, label: t(`secret.${scheme}`) }))]}
        />
      )}
      <Button variant="subtle" onClick={cancel}>{kept === undefined ? t('action.cancel') : t('secret.keep')}</Button>
    </div>
  )
}

/** The second entry of a passphrase. `data-unread` stops the form from being saved while the two differ. */
function Confirmation({ of }: { of: string }) {
  const [again, setAgain] = useState('')
  const [touched, setTouched] = useState(false)
  const differs = again !== of
  const error = again === '' ? t('passphrase.repeat') : t('passphrase.differ')
  return (
    <PasswordInput
      className="secret-text" aria-label={t('backup.again')} placeholder={t('backup.again')} autoComplete="new-password" value={again} data-unread={differs || undefined}
      error={touched && differs ? error : undefined} onFocus={() => setTouched(true)} onChange={(event) => setAgain(event.currentTarget.value)}
    />
  )
}

interface TextProps {
  id: string
  label: string
  entry: Omit<Entry, 'value'>
  multiline: boolean
  error: boolean
  onText: (text: string) => void
}

export function SecretText({ id, label, entry: { source, text, focus }, multiline, error, onText }: TextProps) {
  const common = {
    id, error, 'aria-label': label, 'className': 'secret-text', 'autoComplete': 'off', 'spellCheck': false, 'autoFocus': focus, 'value': text,
    'onChange': (event: { currentTarget: { value: string } }) => onText(event.currentTarget.value),
  }
  if (source !== 'clear') return <TextInput {...common} />
  if (multiline || text.includes('\n')) return <Textarea {...common} classNames={{ input: 'secret-masked' }} minRows={2} maxRows={4} />
  // A password input drops line breaks, which would corrupt a PEM key.
  const paste = (event: ClipboardEvent<HTMLInputElement>) => {
    const pasted = event.clipboardData.getData('text/plain').replaceAll('\r\n', '\n')
    if (!pasted.trim().includes('\n')) return
    event.preventDefault()
    const { selectionStart, selectionEnd } = event.currentTarget
    onText(text.slice(0, selectionStart ?? 0) + pasted + text.slice(selectionEnd ?? text.length))
  }
  return <PasswordInput {...common} autoComplete="new-password" onPaste={paste} />
}
