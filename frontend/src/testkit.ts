// Helpers for tests only; the counterpart of build/testkit.
import { expect, vi } from 'vitest'

/** Polls until check does not throw. The limit allows for a heavily loaded machine. */
export const eventually = <T>(check: () => T | Promise<T>): Promise<T> => vi.waitFor(check, { timeout: 60_000 })

/** Returns the result of work. Only `make bench` enforces the time limit. */
export function within<T>(limitMs: number, work: () => T): T {
  const began = performance.now()
  const result = work()
  if (process.env.SIGNALBOX_TEST_TIER === 'bench') expect(performance.now() - began).toBeLessThan(limitMs)
  return result
}

/** Replaces the text of an input so that React notices it. Call it inside `act`. */
export function typeInto(input: Element | null, text: string): void {
  Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')?.set?.call(input, text)
  input?.dispatchEvent(new Event('input', { bubbles: true }))
}
