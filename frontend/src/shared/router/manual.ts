import { href } from './router'

/** The address of a manual page, such as `tasks/logs#metrics`. Inside a cluster, the navigation stays visible. */
export function manualHref(topic: string, cluster?: string): string {
  const [page = '', anchor] = topic.split('#')
  return href([...(cluster === undefined ? [] : ['c', cluster]), 'manual', ...page.split('/')], { at: anchor })
}
