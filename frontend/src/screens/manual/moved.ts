// Former addresses of the manual, which saved links and earlier releases still use.
import addresses from './moved.json'

/** The current address by the former one. Each is a page, such as `tasks/logs`, or `page#anchor`. */
export const moved: ReadonlyMap<string, string> = new Map(Object.entries(addresses))

/** Where a page or its section is today. A section without an entry of its own follows its page. */
export function currentAddress(name: string, anchor: string, moves: ReadonlyMap<string, string> = moved): { name: string; anchor: string } {
  const section = moves.get(`${name}#${anchor}`)
  const [page = '', at = ''] = (section ?? moves.get(name) ?? name).split('#')
  return { name: page, anchor: section === undefined ? anchor || at : at }
}
