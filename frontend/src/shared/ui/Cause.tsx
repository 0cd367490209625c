// Translates the causes of pauses, warnings and failures. The server's texts are English.
import { Button } from '@mantine/core'
import type { ReactNode } from 'react'
import { type Cause, CauseCode } from '../../api/types'
import { currentLanguage, optionalText, t, time } from '../../text'
import { germanMessages } from '../../text/messages'
import { kindName } from './kinds'
import { advises, readable } from './readable'
import { ResumeLink } from './ResumeLink'

/** Returns undefined for a cause that is absent, unknown, or lacks a parameter. The caller then shows the server's text. */
export function causeText(cause: Cause | undefined): string | undefined {
  if (!cause) return undefined
  const translated = currentLanguage() === 'de' ? germanMessages.get(cause.code) : undefined
  return withParams(optionalText(`cause.${cause.code}`), cause) ?? withParams(translated, cause)
}

/** Fills a text with the parameters of a cause. It returns undefined if one is missing. */
export function withParams(template: string | undefined, { params = {} }: Cause): string | undefined {
  const placeholder = /\{(\w+)\}/g
  if (!template || [...template.matchAll(placeholder)].some(([, name = '']) => params[name] === undefined)) return undefined
  return template.replace(placeholder, (_: string, name: string): string => {
    const value = params[name] ?? ''
    if (name === 'kind') return kindName(value)
    return ['at', 'from', 'to'].includes(name) && !Number.isNaN(Date.parse(value)) ? time(value) : value
  })
}

/** The addresses that a definition's `allow` needs, if the cause is a blocked private address. localhost has two. */
export function addressesToAllow(cause: Cause | undefined): string[] {
  const address = cause?.code === CauseCode.AddressBlocked ? cause.params?.address : undefined
  if (!address) return []
  return address === '::1' ? ['127.0.0.1', '::1'] : [address]
}

/** The server's original text, collapsed. */
export function Original({ text }: { text: string | undefined }): ReactNode {
  return text && <details className="original"><summary>{t('cause.details')}</summary>{text}</details>
}

/** A sentence of the server that has no cause. If it had to be adapted, its original is under Details. */
export function ServerText({ text, reword = readable }: { text: string | undefined; reword?: ((text: string) => string) | undefined }): ReactNode {
  const shown = text && reword(text)
  return shown === text ? text : <>{shown}{advises(text ?? '', 'resume') && <ResumeLink />}<Original text={text} /></>
}

/** A translated sentence for an error that has no cause, with the server's text under Details. */
export function Summarized({ summary, text }: { summary: string; text: string | undefined }): ReactNode {
  return <>{summary}<Original text={text} /></>
}

interface Props {
  cause: Cause | undefined
  /** The server's text. */
  text: string | undefined
  /** Offers a button for a blocked private address. It should add the addresses to the field `allow`. */
  onAllow?: ((addresses: string[]) => void) | undefined
  /** Further buttons, before Details. */
  children?: ReactNode
}

/** What happened and what to do, with the server's text under Details. Without a translation, it is a ServerText. */
export function Explained({ cause, text, onAllow, children }: Props): ReactNode {
  const translated = causeText(cause)
  if (!text || translated === undefined) return <ServerText text={text} />
  const addresses = addressesToAllow(cause)
  return (
    <>
      {translated}
      {cause?.code === CauseCode.ClusterPaused && <ResumeLink />}
      {onAllow && addresses.length > 0 && <div className="remedy"><Button variant="default" onClick={() => onAllow(addresses)}>{t('cause.allow')}</Button></div>}
      {children}
      <Original text={text} />
    </>
  )
}
