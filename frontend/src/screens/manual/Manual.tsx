// A page of the manual. It needs neither a cluster nor a session.
import './manual.css'
import { useQuery } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { manualHref } from '../../shared/router/manual'
import type { Route } from '../../shared/router/router'
import { Blank, Shown } from '../../shared/ui/states'
import { t, useLanguage } from '../../text'
import { headingId, loadPage } from './pages'

const contents = 'README'

export default function Manual({ route }: { route: Route }) {
  const cluster = route.path[0] === 'c' ? route.path[1] : undefined
  const name = route.path.slice(cluster === undefined ? 1 : 3).join('/') || contents
  const page = useQuery({ queryKey: ['manual', name, cluster], queryFn: () => loadPage(name, cluster), staleTime: Infinity })
  const language = useLanguage()
  return (
    <div className="page manual">
      <div className="row small">
        <a href={manualHref(contents, cluster)}>{t('manual.contents')}</a>
        {language !== 'en' && <span className="quiet">{t('manual.english')}</span>}
      </div>
      <Shown of={page}>{(html) => (html === null ? <Blank title={t('manual.missing', { name })} /> : <Article html={html} anchor={route.query.at ?? ''} />)}</Shown>
    </div>
  )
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
