// The bundled manual: docs, the changelog and the SDK reference. Each page is loaded when it is opened.
import Slugger from 'github-slugger'
import { Marked, type Token } from 'marked'
import { manualHref } from '../../shared/router/manual'

const root = '../../../../'
const sources = import.meta.glob<string>(['../../../../docs/**/*.md', '../../../../CHANGELOG.md', '../../../../node/sdk/typescript/README.md'], { query: '?raw', import: 'default' })
const images = import.meta.glob<string>('../../../../docs/images/*', { query: '?url', import: 'default', eager: true })

/** The page name of a path in the repository, such as `tasks/logs`. */
const nameOf = (path: string) => path.replace(/^docs\/|\.md$/g, '')

/** The path in the repository of each page, by name. */
export const pages = new Map(Object.keys(sources).map((key) => key.slice(root.length)).map((path) => [nameOf(path), path]))

/** The prefix separates headings from the IDs of the frame. */
export const headingId = (anchor: string) => `manual-${anchor}`

const escape = (text: string) => text.replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`)

/** The text of inline tokens, from which a heading's anchor derives. */
export const plain = (tokens: Token[]): string => tokens.map((token) => ('tokens' in token && token.tokens ? plain(token.tokens) : token.raw)).join('')

/** Resolves a relative link of the file at `from` to a path in the repository and an anchor. */
function resolve(link: string, from: string): { path: string; hash: string } {
  const url = new URL(link, `file:///${from}`)
  return { path: url.pathname.slice(1), hash: decodeURIComponent(url.hash) }
}

/** Converts the Markdown of the file at `from` to HTML. Raw HTML is escaped, and links to files that are not bundled become text. */
export function render(markdown: string, from: string, cluster?: string): string {
  const slugger = new Slugger()
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        return `<h${depth} id="${headingId(slugger.slug(plain(tokens)))}">${this.parser.parseInline(tokens)}</h${depth}>`
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens)
        if (/^https?:\/\//.test(href)) return `<a href="${escape(href)}" target="_blank" rel="noopener noreferrer">${text}</a>`
        const { path, hash } = resolve(href, from)
        if (pages.get(nameOf(path)) !== path) return `<span title="${escape(path)}">${text}</span>`
        return `<a href="${escape(manualHref(nameOf(path) + hash, cluster))}">${text}</a>`
      },
      image({ href, text }) {
        const url = images[root + resolve(href, from).path]
        return url ? `<img src="${escape(url)}" alt="${escape(text)}">` : escape(text)
      },
      code: ({ text }) => `<pre tabindex="0"><code>${escape(text)}</code></pre>`,
      html: ({ text }) => (text.startsWith('<!--') ? '' : escape(text)),
    },
  })
  return marked.parse(markdown, { async: false })
}

/** The Markdown of a page, or undefined if the manual has no page of that name. */
export const loadMarkdown = async (name: string): Promise<string | undefined> => sources[root + (pages.get(name) ?? '')]?.()

/** The HTML of a page, or null if the manual has no page of that name. */
export async function loadPage(name: string, cluster?: string): Promise<string | null> {
  const markdown = await loadMarkdown(name)
  return markdown === undefined ? null : render(markdown, pages.get(name) ?? '', cluster)
}
