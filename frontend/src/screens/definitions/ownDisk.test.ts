import { expect, it } from 'vitest'
import { isInDataDirectory } from './ownDisk'

it('takes only a relative folder for one in the data directory', () => {
  const roots = ['backups', '/mnt/nas', 'D:\\backups', '\\\\nas\\backups', { var: 'root' }]
  expect(roots.filter((root) => isInDataDirectory({ type: 'folder', folder: { root } }))).toEqual(['backups'])
  expect([undefined, { type: 'sftp' }].some(isInDataDirectory)).toBe(false)
})
