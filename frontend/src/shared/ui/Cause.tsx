// Translates the causes of pauses and warnings. The server's texts are English.
import type { ReactNode } from 'react'
import type { Cause } from '../../api/types'
import { optionalText, t, time } from '../../text'

/** Returns undefined for a cause that is absent, unknown, or lacks a parameter. The caller then shows the server's text. */
export function causeText(cause: Cause | undefined): string | undefined {
  const template = cause && optionalText(`cause.${cause.code}`)
  const params = cause?.params ?? {}
  const placeholder = /\{(\w+)\}/g
  if (!template || [...template.matchAll(placeholder)].some(([, name = '']) => params[name] === undefined)) return undefined
  return template.replace(placeholder, (_: string, name: string): string => {
    const value = params[name] ?? ''
    return name === 'at' && !Number.isNaN(Date.parse(value)) ? time(value) : value
  })
}

/** The translated cause, with the server's text under Details. Without a translation, it is only that text. */
export function Explained({ cause, text }: { cause: Cause | undefined; text: string | undefined }): ReactNode {
  const translated = causeText(cause)
  if (!text || translated === undefined) return text
  return <>{translated}<details className="quiet"><summary>{t('cause.details')}</summary>{text}</details></>
}
