// Remembers the clusters that were added with a one-time code and have no administrator yet. The code is not stored.
import * as z from 'zod/mini'
import { read, write } from '../../shared/ui/store'

const stored = (): string[] => read('unclaimed', z.array(z.string()), [])

export const isUnclaimed = (cluster: string): boolean => stored().includes(cluster)

export function setUnclaimed(cluster: string, unclaimed: boolean): void {
  if (isUnclaimed(cluster) !== unclaimed) write('unclaimed', unclaimed ? [...stored(), cluster] : stored().filter((one) => one !== cluster))
}
