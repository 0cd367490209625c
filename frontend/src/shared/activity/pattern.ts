const tokens = /\\.|\[(?:\\.|[^\]\\])*\]|\((?:\?:)?|\{\d+(?:,\d*)?\}|./gs
const candidates = 'a1A-_. /:@+'
const maxLength = 200

/** A short text for a regular expression, from the first alternative of each group. Lookarounds and back references are not understood. */
export function sampleOf(pattern: string): string {
  const input = pattern.match(tokens) ?? []
  let next = 0
  const group = (depth: number): string => {
    const parts: string[] = []
    let first: string | undefined
    for (let token = input[next++]; token !== undefined && token !== ')'; token = input[next++]) {
      const times = repeats(token)
      if (token === '|') first ??= parts.join('')
      else if (times !== undefined) parts.push((parts.pop() ?? '').repeat(Math.min(times, maxLength)).slice(0, maxLength))
      else parts.push(token.startsWith('(') && depth < 20 ? group(depth + 1) : character(token))
    }
    return first ?? parts.join('')
  }
  return group(0)
}

/** The least number of repetitions that a quantifier allows; undefined for any other token. */
function repeats(token: string): number | undefined {
  if (/^\{\d/.test(token)) return parseInt(token.slice(1), 10)
  return token === '+' ? 1 : token === '*' || token === '?' ? 0 : undefined
}

function character(token: string): string {
  if (token === '^' || token === '$') return ''
  try {
    const matches = new RegExp(`^${token}$`)
    return (candidates + token).split('').find((one) => matches.test(one)) ?? ''
  } catch {
    return token
  }
}
