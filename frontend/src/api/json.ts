// JSON that users' values go through. A number that a 64-bit float does not hold, such as
// 7205759403792793601, would come back as another one from JSON.parse. Here it is a text
// behind a mark while the pages have it, and a number with all of its digits again in what is
// written. The mark is a character that Unicode keeps out of all texts.

const mark = '\uFDD0'
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g
const inJSON = new RegExp(`"${mark}([^"]*)"`, 'g')

/** The digits of a number without zeros at their ends, and where its point is: the same for 1.50 and 15e-1. */
function valueOf(text: string): string {
  const [, whole = '', fraction = '', exponent = '0'] = /^-?(\d+)(?:\.(\d+))?(?:[eE](.+))?$/.exec(text) ?? []
  const digits = (whole + fraction).replace(/0+$/, '')
  const first = digits.search(/[1-9]/)
  return first < 0 ? '0' : `${digits.slice(first)}e${whole.length - first + Number(exponent)}`
}

const isHeld = (text: string): boolean => Number.isFinite(Number(text)) && valueOf(String(Number(text))) === valueOf(text)

/** JSON.parse, but that no number changes its value. */
export function readJSON(text: string): unknown {
  const long = /\d[\d.]{15}|[eE][+-]?\d{3}/.test(text)
  return JSON.parse(long ? text.replace(tokens, (one) => (one.startsWith('"') || isHeld(one) ? one : `"${mark}${one}"`)) : text)
}

/** JSON.stringify for what readJSON has read. */
export function writeJSON(value: unknown, indent?: number): string {
  return (JSON.stringify(value, null, indent) as string | undefined)?.replace(inJSON, '$1') as string
}

/** String for what readJSON has read, and for texts that were made of it. */
export const shown = (value: unknown): string => String(value).replaceAll(mark, '')

/** A number that somebody has typed, as readJSON has it. */
export const readNumber = (text: string): number | string => (isHeld(text.trim()) || !/^-?\d+(\.\d+)?$/.test(text.trim()) ? Number(text) : mark + text.trim())
