import type { ReactNode } from 'react'
import { t } from '../../text'
import { href, useRoute } from '../router/router'

/** Leads from something that the cluster's pause holds to the page that resumes it. Outside a cluster's screens, it is empty. */
export function ResumeLink(): ReactNode {
  const [area, cluster, section] = useRoute().path
  if (area !== 'c' || cluster === undefined || section === 'resume') return null
  return <> <a href={href(['c', cluster, 'resume'])}>{t('resume.title')}</a></>
}
