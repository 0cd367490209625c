// What went into a message and came out of it, for those who may read it. Each look is an
// entry of the audit log, so it is shown when somebody asks.
import { Button } from '@mantine/core'
import { useState } from 'react'
import { readJSON, writeJSON } from '../../api/json'
import { sees } from '../../api/role'
import type { Cluster, Message, MessageContent, Role, Content as Text } from '../../api/types'
import { useReadRole } from '../../shared/messages/queries'
import { copyText } from '../../shared/ui/copy'
import { Shown } from '../../shared/ui/states'
import { number, roleName, t } from '../../text'
import { Hl7Fields } from './Hl7Fields'
import { useContent } from './queries'

export function Content({ cluster, message }: { cluster: Cluster; message: Message }) {
  const [asked, setAsked] = useState(false)
  const role = useReadRole(cluster)
  // A dead letter has the whole body. Its ID ends with its key instead of the node's tag.
  const letter = message.dead_letter && !message.resolved ? message.id.replace(/-.*/, `-${message.dead_letter}`) : undefined
  const content = useContent(cluster, letter ?? message.id, asked)
  return (
    <section aria-labelledby="content">
      <h2 id="content">{t('trace.content')}</h2>
      {!message.input && !message.output && !message.corrected_by && !letter
        ? <p className="quiet">{t('trace.content.none')} {sees(cluster, 'developer') && <a href={`#/c/${encodeURIComponent(cluster.id)}/d/monitoring`}>{t('trace.content.settings')}</a>}</p>
        : !sees(cluster, role as Role)
          ? <p className="quiet">{t('role.needs', { role: roleName(role) })}</p>
          : !asked
            ? <p className="row"><Button variant="default" onClick={() => setAsked(true)}>{t('trace.content.show')}</Button> <span className="quiet small">{t('trace.content.audit')}</span></p>
            : <Shown of={content}>{(stored) => <Parts of={stored} />}</Shown>}
    </section>
  )
}

/** A dead letter has metadata instead of an output. */
function Parts({ of: { input, output, metadata, omitted, original, corrected } }: { of: MessageContent }) {
  if (original) {
    return (
      <div className="contents">
        <Part title={t('correct.original')} of={original} />
        <Part title={t('correct.input')} of={corrected} />
        {output && <Part title={t('trace.output')} of={output} />}
      </div>
    )
  }
  return (
    <div className="contents">
      <Part title={t('trace.input')} of={input} absent={omitted} />
      {metadata ? <Part title={t('trace.metadata')} of={metadata} /> : <Part title={t('trace.output')} of={output} />}
    </div>
  )
}

function Part({ title, of, absent }: { title: string; of: Text | undefined; absent?: string | undefined }) {
  const [asStored, setAsStored] = useState(false)
  if (!of) return <div><h3>{title}</h3><p className="quiet small">{absent ?? t('trace.content.notKept')}</p></div>
  const text = pretty(of)
  return (
    <div>
      <h3>{title} <span className="quiet small">{of.type}, {t('trace.bytes', { n: number(of.size) })}</span> {text !== undefined && <button type="button" className="link" onClick={() => void copyText(text)}>{t('action.copy')}</button>}</h3>
      {of.hl7 && <button type="button" className="link small" onClick={() => setAsStored(!asStored)}>{t(asStored ? 'trace.hl7.fields' : 'trace.hl7.stored')}</button>}
      {of.hl7 && !asStored
        ? <Hl7Fields view={of.hl7} title={title} />
        : <pre className="yaml" tabIndex={0} aria-label={title}>{text?.replace(/\r\n?/g, '\n') ?? of.base64}</pre>}
    </div>
  )
}

/** JSON with line ends, other text as it is; undefined when it is no text. */
function pretty({ type, text }: Text): string | undefined {
  if (text === undefined || !type.includes('json')) return text
  try {
    return writeJSON(readJSON(text), 2)
  } catch {
    return text
  }
}
