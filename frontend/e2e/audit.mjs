// Accessibility audits with axe.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
const sessions = new WeakMap()

/**
 * Makes the contrast rule, which takes half of an audit, skip text whose style is in `window.readable`, and adds each
 * style that passes. A style includes the backgrounds of all ancestors. The browser runs this function.
 */
function skipReadableStyles() {
  const { rules, checks } = window.axe['_audit']
  const [rule, check] = [rules.find((one) => one.id === 'color-contrast'), checks['color-contrast']]
  const [matches, evaluate] = [rule.matches, check.evaluate]
  const backgrounds = (node) => {
    if (!node?.actualNode) return ''
    const layer = ['background-color', 'background-image', 'opacity'].map((name) => node.getComputedStylePropertyValue(name)).join(' ')
    return (node.backgrounds ??= backgrounds(node.parent) + (layer === 'rgba(0, 0, 0, 0) none 1' ? '' : `/${layer}`))
  }
  const styleOf = (node) => ['text', node.props.nodeName, node.attr('class'), ...['color', 'font-size', 'font-weight'].map((name) => node.getComputedStylePropertyValue(name)), backgrounds(node)].join(' ')
  rule.matches = function (element, node, ...rest) {
    return !window.readable?.has(styleOf(node)) && matches.call(this, element, node, ...rest)
  }
  check.evaluate = function (element, options, node, ...rest) {
    if (window.readable?.has(styleOf(node))) return true
    const passed = evaluate.call(this, element, options, node, ...rest)
    if (passed === true) window.readable?.add(styleOf(node))
    return passed
  }
}

/**
 * Audits the page, except the elements that match a selector in `exclude`. If `readable` is given, the contrast of
 * those text styles is not measured again, and the result lists them with the new ones. axe runs in an isolated world,
 * where the content security policy does not apply, and stays there until the page is reloaded.
 */
export async function audit(page, { exclude = [], readable } = {}) {
  if (!sessions.has(page)) sessions.set(page, await page.context().newCDPSession(page))
  const client = sessions.get(page)
  const { frameTree } = await client.send('Page.getFrameTree')
  const { executionContextId } = await client.send('Page.createIsolatedWorld', { frameId: frameTree.frame.id, worldName: 'axe' })
  const run = async (expression) => {
    const { result, exceptionDetails } = await client.send('Runtime.evaluate', { contextId: executionContextId, awaitPromise: true, returnByValue: true, expression })
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text)
    return result.value
  }
  if (await run('typeof axe') === 'undefined') await run(`${axe}; (${skipReadableStyles.toString()})()`)
  const context = exclude.length > 0 ? JSON.stringify({ exclude }) : 'document'
  return run(`window.readable = ${readable ? `new Set(${JSON.stringify(readable)})` : 'undefined'}; axe.run(${context}, { runOnly: ['wcag2a', 'wcag2aa'], resultTypes: ['violations'], preload: { assets: ['media'] } }).then(({ violations }) => ({ readable: [...window.readable ?? []], violations: violations.map(({ id, impact, nodes }) => ({ id, impact, nodes: nodes.map(({ html }) => ({ html })) })) }))`)
}

/** The regions that an audit can skip. Dialogs, menus and notices are outside of them. */
const regions = ['.shell > header', '.nav', '.trail', '#main']

/**
 * Describes the visible markup of each region and, last, of the rest of the page: one string for each kind of
 * element, and for the screen or dialog that it belongs to. The browser runs this function.
 */
function describeMarkup(selectors) {
  const roots = selectors.map((selector) => document.querySelector(selector))
  const found = [...roots, undefined].map(() => new Set())
  const theme = document.documentElement.hasAttribute('data-contrast') ? 'contrast ' : ''
  const significant = /^(class|role|type|aria-(current|invalid|selected)|data-(state|tone|health|outcome|variant))$/
  for (const element of document.body.querySelectorAll('*')) {
    if (!element.checkVisibility() || element.ownerSVGElement) continue
    const attributes = element.getAttributeNames().map((name) => (significant.test(name) ? `${name}=${element.getAttribute(name)}` : name))
    found.at(roots.findIndex((root) => root?.contains(element))).add(`${theme}${element.tagName} ${attributes.sort().join(' ')}`)
  }
  const [path, query] = location.hash.replace(/^#\/c\/[^/?]+/, 'cluster').split('?')
  const screen = path.replace(/^(cluster\/(d\/[^/]+|nodes\/node|services|package|messages))\/.+/, '$1/NAME')
  found[selectors.indexOf('#main')].add(`${theme}screen ${screen} ${new URLSearchParams(query).get('tab')}`)
  for (const title of document.querySelectorAll('[role=dialog] h2')) found.at(-1).add(`${theme}dialog ${title.textContent}`)
  return found.map((kinds) => [...kinds])
}

/** Audits only the regions that show a screen, a dialog or a kind of element that is not in the set `audited`, and adds those to it. */
export async function auditNew(page, audited) {
  const markup = await page.evaluate(describeMarkup, regions)
  const isNew = markup.map((kinds) => kinds.some((kind) => !audited.has(kind)))
  if (!isNew.includes(true)) return { violations: [] }
  const result = await audit(page, { exclude: regions.filter((_, i) => !isNew[i]), readable: [...audited].filter((kind) => kind.startsWith('text ')) })
  for (const kind of [...markup.flat(), ...result.readable]) audited.add(kind)
  return result
}
