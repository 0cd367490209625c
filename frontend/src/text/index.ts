// The one catalogue of texts. English is the reference; every other language has the same keys.
import { useSyncExternalStore } from 'react'
import { en } from './en'
import type { Text } from './text'

export type { Text } from './text'

export type Key = keyof typeof en
export type Catalogue = Record<Key, Text>
type Args = Record<string, string | number>

export const languageNames = { en: 'English', de: 'Deutsch' }
export type Language = keyof typeof languageNames

/** The texts by language. Until a language is loaded, it has the English ones. */
export const languages: Record<Language, Catalogue> = { en, de: en }

let germanMessages: ReadonlyMap<string, string> | undefined

const isLoaded = (one: Language): boolean => one === 'en' || germanMessages !== undefined

/** Only English is part of the first script. If another language cannot be loaded, its texts remain English. */
export async function loadLanguage(wanted: Language): Promise<void> {
  if (isLoaded(wanted)) return
  const german = await import('./german').catch((): undefined => undefined)
  if (!german) return
  languages.de = german.de
  germanMessages = german.germanMessages
}

/** The translation of one of the server's messages. It is undefined in English, whose sentence the server sends. */
export const messageText = (code: string): string | undefined => (language === 'de' ? germanMessages?.get(code) : undefined)

const stored = 'signalbox.language'
const listeners = new Set<() => void>()
let language: Language = firstLanguage()

function firstLanguage(): Language {
  const wanted = [localStorage.getItem(stored) ?? '', ...(navigator.languages ?? [])]
  for (const one of wanted) {
    const known = (Object.keys(languages) as Language[]).find((name) => one.toLowerCase().startsWith(name))
    if (known) return known
  }
  return 'en'
}

let chosen: Language | undefined

/** Takes effect at once if the language is loaded, and otherwise when it is. */
export function setLanguage(next: Language): void {
  chosen = next
  localStorage.setItem(stored, next)
  const activate = (): void => {
    language = chosen ?? next
    for (const listener of listeners) listener()
  }
  if (isLoaded(next)) activate()
  else void loadLanguage(next).then(activate)
}

export const currentLanguage = (): Language => language

export function useLanguage(): Language {
  return useSyncExternalStore(
    (changed) => {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    currentLanguage,
  )
}

/** The text of a key with {names} replaced. */
export function t(key: Key, args: Args = {}): string {
  return fill(languages[language][key], args, language)
}

/** The text of a key that is built from server data and may therefore be missing. */
export const optionalText = (key: string): string | undefined => (Object.hasOwn(en, key) ? t(key as Key) : undefined)

/** The display name of an account's role. An unknown role keeps its code. */
export const roleName = (role = ''): string => optionalText(`roleName.${role}`) ?? role

/** The plain texts whose keys begin so, for who cannot ask for one by one. */
export function texts(prefix: string): Record<string, string> {
  const plain = Object.entries(languages[language]).filter((pair): pair is [string, string] => pair[0].startsWith(prefix) && typeof pair[1] === 'string')
  return Object.fromEntries(plain)
}

export function fill(text: Text, args: Args, locale: string): string {
  const form = typeof text === 'string' ? text : new Intl.PluralRules(locale).select(Number(args.n)) === 'one' ? text.one : text.other
  return form.replace(/\{(\w+)\}/g, (whole, name: string) => {
    const value = args[name]
    return value === undefined ? whole : typeof value === 'number' ? number(value) : value
  })
}

// Making a formatter takes longer than drawing a row.
const formatters = new Map<string, unknown>()

function cached<T>(key: string, make: () => T): T {
  if (!formatters.has(key)) formatters.set(key, make())
  return formatters.get(key) as T
}

export function number(value: number, digits = 0): string {
  return cached(`${language} ${digits}`, () => new Intl.NumberFormat(language, { maximumFractionDigits: digits })).format(value)
}

/** A date and time in the reader's time zone. Every language uses the 24-hour clock. */
export function time(at: string | Date): string {
  return timeAs(new Date(at).getTime(), { dateStyle: 'medium', timeStyle: 'medium' })
}

/** A point in time with the parts that are wanted, in the reader's zone unless they name one. */
export function timeAs(at: string | number, parts: Intl.DateTimeFormatOptions): string {
  return cached(language + JSON.stringify(parts), () => new Intl.DateTimeFormat(language, { ...parts, hourCycle: 'h23' })).format(new Date(at))
}

/** A length of time in its largest fitting unit: "12 s", "4 min", "3 h", "2 d", "20 years". */
export const span = (seconds: number): string => duration(seconds, 'time.days', 'time.years')

/** A span that follows "in", "for" or "after", or precedes "ago". German needs the dative there: "in 2 Tagen". */
export const relativeSpan = (seconds: number): string => duration(seconds, 'time.days.relative', 'time.years.relative')

const secondsPerYear = 365 * 86400

function duration(seconds: number, days: Key, years: Key): string {
  const s = Math.max(0, Math.round(seconds))
  if (s < 60) return t('time.seconds', { n: s })
  if (s < 3600) return t('time.minutes', { n: Math.floor(s / 60) })
  if (s < 2 * 86400) return t('time.hours', { n: Math.floor(s / 3600) })
  if (s < 2 * secondsPerYear) return t(days, { n: Math.floor(s / 86400) })
  return t(years, { n: Math.round(s / secondsPerYear) })
}

/** Milliseconds with as many digits as matter. */
export const millis = (ms: number): string => number(ms, ms < 10 ? 1 : 0)

/** A length of time from a fraction of a millisecond to days. */
export const took = (ms: number): string => (ms < 1000 ? `${millis(ms)} ms` : ms < 60_000 ? `${number(ms / 1000, 1)} s` : span(ms / 1000))

const byteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

/** A size in its largest fitting binary unit: "512 B", "1.5 KiB", "20 MiB". */
export function bytes(size: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(size, 1)) / 10), byteUnits.length - 1)
  const value = size / 1024 ** power
  return `${number(value, value < 10 ? 1 : 0)} ${byteUnits[power]}`
}
