// The first line of a dictionary's table, which names the systems that it translates between.

/** The systems of a table as the nodes read it: CSV with the separator that its first line has most of. */
export function systemsOf(table: string): string[] {
  const line = table.split(/[\r\n]/).find((one) => one.trim() !== '') ?? ''
  const separator = [',', ';', '\t', '|'].reduce((best, one) => (count(line, one) > count(line, best) ? one : best))
  const cells = line.match(separator === '|' ? /("([^"]|"")*"|[^|])+/g : new RegExp(`("([^"]|"")*"|[^${separator}])+`, 'g')) ?? []
  return cells.map((one) => one.trim().replace(/^"(.*)"$/s, '$1').replaceAll('""', '"')).filter(Boolean)
}

const count = (text: string, part: string) => text.split(part).length
