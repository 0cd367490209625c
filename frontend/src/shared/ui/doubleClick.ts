// Makes a double click count as one click, on every screen.

/** What acts on a click. The overlay of a dialog closes it. */
const controls = 'button, a[href], [role=menuitem], [role=option], .mantine-Overlay-root'
/** Controls that are meant to be clicked repeatedly. */
const repeatable = '.react-flow__controls, .mantine-NumberInput-controls'

const isWithin = (target: EventTarget | null, selector: string): boolean => target instanceof Element && target.closest(selector) !== null
const acts = (target: EventTarget | null): boolean => isWithin(target, controls) && !isWithin(target, repeatable)

function ignore(event: Event): void {
  event.preventDefault()
  event.stopImmediatePropagation()
}

/**
 * Ignores the further clicks of a double click, because the first may have put another control under the pointer.
 * Text can still be selected. A held Enter or space key likewise acts once. Returns a function that ends this.
 */
export function ignoreRepeatedClicks(): () => void {
  let firstActed = false
  const onMouse = (event: MouseEvent): void => {
    if (event.detail === 1 && event.type === 'mousedown') firstActed = acts(event.target)
    if (event.detail > 1 && (firstActed || acts(event.target))) ignore(event)
  }
  const onKey = (event: KeyboardEvent): void => {
    const submits = event.key === 'Enter' && event.target instanceof HTMLInputElement
    const presses = ['Enter', ' '].includes(event.key) && acts(event.target)
    if (event.repeat && (submits || presses)) ignore(event)
  }
  const types = ['mousedown', 'mouseup', 'click'] as const
  for (const type of types) addEventListener(type, onMouse, true)
  addEventListener('keydown', onKey, true)
  return () => {
    for (const type of types) removeEventListener(type, onMouse, true)
    removeEventListener('keydown', onKey, true)
  }
}
