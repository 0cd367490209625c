import { expect, it, onTestFinished } from 'vitest'
import { ignoreRepeatedClicks } from './doubleClick'

/** Returns the page's elements by ID, and the IDs of those that a click or key has reached. */
function page(): { at: (id: string) => Element; reached: string[] } {
  const box = document.createElement('div')
  box.innerHTML = `<button id="save"></button><button id="confirm"></button><div id="overlay" class="mantine-Overlay-root"></div><p id="text"></p>
    <input id="name"><textarea id="notes"></textarea><div class="react-flow__controls"><button id="zoom"></button></div>`
  document.body.append(box)
  const reached: string[] = []
  for (const type of ['click', 'keydown']) box.addEventListener(type, ({ target }) => reached.push((target as Element).id))
  onTestFinished(ignoreRepeatedClicks())
  onTestFinished(() => box.remove())
  return { at: (id) => box.querySelector(`#${id}`) ?? box, reached }
}

function click(element: Element, detail: number): void {
  for (const type of ['mousedown', 'mouseup', 'click']) element.dispatchEvent(new MouseEvent(type, { bubbles: true, cancelable: true, detail }))
}

it.each([['save', 'save', 1], ['save', 'overlay', 1], ['save', 'name', 1], ['text', 'confirm', 1], ['text', 'text', 2], ['name', 'name', 2], ['zoom', 'zoom', 2]])(
  'a double click on %s and then %s has %i clicks', (first, second, clicks) => {
    const { at, reached } = page()
    click(at(first), 1)
    click(at(second), 2)
    expect(reached).toEqual([first, second].slice(0, clicks))
  },
)

it('separate clicks and those of the keyboard all count', () => {
  const { at, reached } = page()
  for (const detail of [1, 1, 0]) click(at('save'), detail)
  expect(reached).toHaveLength(3)
})

it('a held key repeats only where it types', () => {
  const { at, reached } = page()
  for (const [id, key] of [['confirm', 'Enter'], ['confirm', ' '], ['name', 'Enter'], ['name', ' '], ['notes', 'Enter']] as const) {
    at(id).dispatchEvent(new KeyboardEvent('keydown', { bubbles: true, cancelable: true, key, repeat: true }))
  }
  expect(reached).toEqual(['name', 'notes'])
})
