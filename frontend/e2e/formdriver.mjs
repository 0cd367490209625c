// Operates a definition's form from inside the page. A round trip and a frame for each of the
// thousand or so actions in forms.mjs would take minutes.

/** Installs window.form. The browser runs this function, so it can use nothing outside itself. */
function installHelpers(patience) {
  const byText = (selector, text, within = document) => [...within.querySelectorAll(selector)].find((one) => one.textContent === text)
  const until = (what, find) => new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`not within ${patience / 1000} s: ${what}`)), patience)
    const observer = new MutationObserver(() => check())
    const check = () => {
      const found = find()
      if (!found) return
      clearTimeout(timer)
      observer.disconnect()
      resolve(found)
    }
    observer.observe(document.body, { subtree: true, childList: true, attributes: true, characterData: true })
    check()
  })
  // React renders the result of an event in a microtask.
  const click = async (element) => element.click()
  const fill = async (input, text) => {
    Object.getOwnPropertyDescriptor(Object.getPrototypeOf(input), 'value').set.call(input, text)
    input.dispatchEvent(new Event('input', { bubbles: true }))
  }
  const type = (text) => fill(document.activeElement, document.activeElement.value + text)
  const paste = async (text) => {
    const clipboardData = new DataTransfer()
    clipboardData.setData('text/plain', text)
    if (document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }))) await type(text)
  }
  const field = (pointer) => document.getElementById(`f${pointer}`)
  const storage = () => JSON.stringify([localStorage, sessionStorage].map((one) => Object.entries(one)))
  window.form = { byText, until, click, type, fill, paste, field, storage }
}

/** Opens a form and enters values. Returns the state of each secret's input and the storage after each step. */
async function enterAll({ hash, name, entries }) {
  const { byText, until, click, type, fill, paste, field, storage } = window.form
  const seen = { inputs: [], storage: [] }
  const typeSecret = async (pointer, value) => {
    const state = (input) => ({ value: input.value, focused: input === document.activeElement, masked: input.type === 'password' || getComputedStyle(input).webkitTextSecurity === 'disc' })
    const before = state(field(pointer))
    await (value.includes('\n') ? paste(value) : type(value))
    seen.inputs.push({ pointer, value, before, after: state(field(pointer)) })
  }
  const enterValue = async (pointer, schema, value) => {
    if (schema.type === 'boolean') return field(pointer).checked === value || click(field(pointer))
    if (!schema.enum) return fill(field(pointer), String(value))
    await click(field(pointer))
    return click(await until(`the option ${value}`, () => document.getElementById(field(pointer).getAttribute('aria-controls'))?.querySelector(`[value="${value}"]`)))
  }
  const reveal = (pointer) => {
    for (const fold of document.querySelectorAll('details[data-holds]:not([open])')) {
      if (fold.dataset.holds.split(' ').some((held) => `${pointer}/`.startsWith(`${held}/`))) fold.open = true
    }
    return document.querySelector(`[data-pointer="${pointer}"]`)
  }
  location.hash = hash
  // The form offers an HTTP connection with SOAP settings as a type of its own.
  const isSoap = entries.some((one) => one.pointer.startsWith('/soap/'))
  const form = () => document.querySelector(name ? '#name' : '[role=tabpanel] .fields')
  const system = isSoap ? 'soap' : entries.find((one) => one.pointer === '/type')?.value ?? 'http'
  if (hash.endsWith('/new/outgoing')) await click(await until(`the system ${system}`, () => document.querySelector(`[data-system="${system}"]`)))
  await until(`the form at ${hash}`, form)
  if (name) await fill(form(), name)
  for (const entry of entries) {
    const { pointer, value } = entry
    // Cron is a choice of the schedule's picker.
    if (pointer === '/cron') await enterValue('/schedule', { enum: true }, 'cron')
    // A certificate shows its ACME settings once that source is chosen, or if it has some.
    if (pointer.startsWith('/acme/') && !document.querySelector('[data-pointer^="/acme"], details[data-holds^="/acme"]')) await click(document.querySelector('input[value="automatic"]'))
    const box = await until(`the field ${pointer}`, () => reveal(pointer))
    if (entry.secret) {
      const [key, text] = entry['x-secret'] ? ['', value] : Object.entries(value)[0]
      const at = key ? `${pointer}/${key}` : pointer
      if (!field(at)) await fill([...box.querySelectorAll('input')].at(-1), key)
      await click(field(at) ?? byText('button', 'Add', box))
      await typeSecret(at, text)
      for (const confirmation of box.querySelectorAll('[aria-label="Confirm passphrase"]')) await fill(confirmation, text)
    } else if (Array.isArray(value)) {
      await click(byText('button', 'Add', box))
      await enterValue(`${pointer}/0`, entry.items, value[0])
    } else if (typeof value === 'object') {
      const [key, text] = Object.entries(value)[0]
      const asText = byText('button', 'Edit as text', box)
      if (asText) await click(asText)
      await fill([...box.querySelectorAll('input')].at(-1), key)
      await click(byText('button', 'Add', box))
      await fill(field(`${pointer}/${key}`), text)
    } else await enterValue(pointer, entry, pointer === '/type' && isSoap ? 'soap' : value)
    seen.storage.push(storage())
  }
  return seen
}

/** Reviews and saves the open form, then goes to `next` if it is given. Returns the review's text and what is left afterwards. */
async function reviewAndSave(next) {
  const { byText, until, click, storage } = window.form
  const dialog = () => document.querySelector('[role=dialog]')
  const failure = () => document.querySelector('[data-saves] .fault, [role=dialog] .box.bad')
  const done = async (what, holds) => {
    await until(what, () => failure() ?? holds())
    if (failure()) throw new Error(`${failure().closest('[data-pointer]')?.dataset.pointer ?? ''} ${failure().textContent} (does samples.mjs need a hint?)`)
  }
  const draft = storage()
  await click(byText('.foot button', 'Review and save'))
  await done('the review', () => /Ready to save|warnings? before you save|consequences? of the change/.test(dialog()?.textContent ?? ''))
  const review = dialog().textContent
  for (const box of dialog().querySelectorAll('.consequences input')) await click(box)
  await click(dialog().querySelector('button[type=submit]'))
  await done('the save', () => !dialog() && !document.getElementById('name'))
  if (next) location.hash = next
  return { draft, review, openInputs: document.querySelectorAll('.secret-entry').length }
}

export async function formDriver(page, patience) {
  await page.evaluate(installHelpers, patience)
  return { enter: (form) => page.evaluate(enterAll, form), save: (next) => page.evaluate(reviewAndSave, next) }
}
