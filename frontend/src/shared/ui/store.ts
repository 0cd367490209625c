// What a list or a form remembers on this machine. It is read as what strangers wrote.
import { useState } from 'react'
import type { ZodMiniType } from 'zod/mini'

export function read<T>(key: string, shape: ZodMiniType<T>, otherwise: T): T {
  try {
    const parsed = shape.safeParse(JSON.parse(localStorage.getItem('signalbox.' + key) ?? 'null'))
    return parsed.success ? parsed.data : otherwise
  } catch {
    return otherwise
  }
}

/** Returns false if the store is full or forbidden. */
export function write(key: string, value: unknown): boolean {
  try {
    if (value === undefined) localStorage.removeItem('signalbox.' + key)
    else localStorage.setItem('signalbox.' + key, JSON.stringify(value))
    return true
  } catch {
    return false
  }
}

/** The stored keys that start with a prefix; none if the browser denies access. */
export function keysOf(prefix: string): string[] {
  try {
    const all = Array.from({ length: localStorage.length }, (_, i) => localStorage.key(i) ?? '')
    return all.filter((one) => one.startsWith('signalbox.' + prefix)).map((one) => one.slice('signalbox.'.length))
  } catch {
    return []
  }
}

export function useStored<T>(key: string, shape: ZodMiniType<T>, otherwise: T): [T, (next: T) => void] {
  const [held, setHeld] = useState({ key, value: read(key, shape, otherwise) })
  const value = held.key === key ? held.value : read(key, shape, otherwise)
  if (held.key !== key) setHeld({ key, value })
  return [
    value,
    (next) => {
      setHeld({ key, value: next })
      write(key, next)
    },
  ]
}
