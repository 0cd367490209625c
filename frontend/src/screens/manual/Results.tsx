// The sections of the manual that match a question. The first search loads every page.
import { Button } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { SearchX } from 'lucide-react'
import { Fragment, type ReactNode, useDeferredValue, useMemo } from 'react'
import { manualHref } from '../../shared/router/manual'
import { Blank, Loading } from '../../shared/ui/states'
import { t } from '../../text'
import { excerptOf } from './excerpt'
import { type Hit, loadIndex, search } from './search'

export function Results({ question, cluster }: { question: string; cluster: string | undefined }): ReactNode {
  const index = useQuery({ queryKey: ['manual-index'], queryFn: () => loadIndex(), staleTime: Infinity, gcTime: Infinity })
  const asked = useDeferredValue(question)
  const hits = useMemo(() => index.data && search(index.data, asked), [index.data, asked])
  if (!hits) return index.isError ? <NotLoaded /> : <Loading />
  return (
    <>
      <p className="sr" role="status">{t('manual.search.count', { n: hits.length })}</p>
      {hits.length === 0
        ? <Blank icon={SearchX} title={t('manual.search.none', { question: asked })} help={t('manual.search.none.help')} />
        : <ol className="manual-results" lang="en">{hits.map((hit) => <Result key={`${hit.section.page}#${hit.section.anchor}`} hit={hit} cluster={cluster} />)}</ol>}
    </>
  )
}

function Result({ hit, cluster }: { hit: Hit; cluster: string | undefined }): ReactNode {
  const { page, anchor, title, heading } = hit.section
  return (
    <li>
      <a href={manualHref(`${page}#${anchor}`, cluster)}>{heading ? `${title} › ${heading}` : title}</a>
      <p className="quiet">{excerptOf(hit).map(({ text, matched }, i) => <Fragment key={i}>{matched ? <mark>{text}</mark> : text}{' '}</Fragment>)}</p>
    </li>
  )
}

/** Only a reload helps: browsers remember a failed import, and an upgrade renames the files. The question is in the address. */
function NotLoaded(): ReactNode {
  return (
    <div className="box bad" role="alert">
      <strong>{t('manual.search.failed')}</strong>
      <div className="remedy">{t('manual.search.failed.help')}</div>
      <Button variant="default" onClick={() => location.reload()}>{t('window.reload')}</Button>
    </div>
  )
}
