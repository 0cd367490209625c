// A page of the manual, or the results of its search. It needs neither a cluster nor a session.
import './manual.css'
import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useEffect, useRef } from 'react'
import { SearchField } from '../../shared/list/FilterBar'
import { manualHref } from '../../shared/router/manual'
import { href, replace, type Route } from '../../shared/router/router'
import { Blank, Shown } from '../../shared/ui/states'
import { t, useLanguage } from '../../text'
import { currentAddress } from './moved'
import { headingId, loadPage } from './pages'
import { Results } from './Results'

const contents = 'README'

export default function Manual({ route }: { route: Route }): ReactNode {
  const cluster = route.path[0] === 'c' ? route.path[1] : undefined
  const { name, anchor } = currentAddress(route.path.slice(cluster === undefined ? 1 : 3).join('/') || contents, route.query.at ?? '')
  // The question is in the address, so that Back returns from a result to the list.
  const question = route.query.q ?? ''
  const language = useLanguage()
  const top = useRef<HTMLDivElement>(null)
  const ask = (q: string): void => {
    replace(href(route.path, { ...route.query, q }))
    top.current?.scrollIntoView()
  }
  return (
    <div ref={top} className="page manual">
      <div className="row manual-bar">
        <a className="small" href={manualHref(contents, cluster)}>{t('manual.contents')}</a>
        <div className="grow" role="search"><SearchField label={t('manual.search')} value={question} onChange={ask} /></div>
        {language !== 'en' && <span className="small quiet">{t('manual.english')}</span>}
      </div>
      {question.trim() ? <Results question={question.trim()} cluster={cluster} /> : <Page name={name} anchor={anchor} cluster={cluster} />}
    </div>
  )
}

function Page({ name, anchor, cluster }: { name: string; anchor: string; cluster: string | undefined }): ReactNode {
  const page = useQuery({ queryKey: ['manual', name, cluster], queryFn: () => loadPage(name, cluster), staleTime: Infinity })
  return <Shown of={page}>{(html) => (html === null ? <Blank title={t('manual.missing', { name })} /> : <Article html={html} anchor={anchor} />)}</Shown>
}

function Article({ html, anchor }: { html: string; anchor: string }) {
  const article = useRef<HTMLElement>(null)
  useEffect(() => {
    const element = article.current
    if (!element) return undefined
    element.innerHTML = html
    const scroll = () => (document.getElementById(headingId(anchor)) ?? element.parentElement)?.scrollIntoView()
    scroll()
    if (!anchor) return undefined
    // An image that finishes loading moves the heading.
    element.addEventListener('load', scroll, true)
    return () => element.removeEventListener('load', scroll, true)
  }, [html, anchor])
  return <article ref={article} lang="en" />
}
