// A field's value in one short line, which can be expanded.
import { type ReactNode, useState } from 'react'
import { isObject } from '../../api/pointer'
import { t } from '../../text'
import type { Field } from '../form/model'
import { valueText } from '../form/valueText'
import { useDescribed } from './certificates'
import { show } from './Diff'

const maxLength = 160

/** PEM blocks start alike, so their end identifies them. */
export const withShortPem = (text: string): string =>
  text.replaceAll(/-----BEGIN ([A-Z\d ]+)-----([^-]*)-----END \1-----/g, (_, label: string, body: string) => `${label} …${body.replaceAll(/\\[rn]|[\s=]/g, '').slice(-8)}`)

export function shorten(text: string): string {
  const line = withShortPem(text).replaceAll(/[\r\n]+/g, ' ')
  return line.length > maxLength ? `${line.slice(0, maxLength)}…` : line
}

interface Props {
  value: unknown
  field?: Field | undefined
  side?: 'source' | 'target'
  /** ID of the cluster that describes a certificate. */
  cluster?: string
}

/** A certificate with its key is shown without the masked key. */
const withoutKey = (value: unknown): unknown => (isObject(value) && value.key === '•••' ? value.certificate ?? value.cert ?? value : value)

export function ShortValue({ value: given, field, side, cluster = '' }: Props): ReactNode {
  const [whole, setWhole] = useState(false)
  const value = withoutKey(useDescribed(cluster, [given])(given))
  const text = typeof value === 'string' ? show(value, field) : valueText(field, value, ', ') ?? show(value).replaceAll(/\n */g, ' ')
  const shown = whole ? text : shorten(text)
  return <><code data-side={side}>{shown}</code>{shown !== text && <> <button type="button" className="link" onClick={() => setWhole(true)}>{t('review.showAll')}</button></>}</>
}
