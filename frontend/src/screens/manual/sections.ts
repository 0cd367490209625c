// Splits a page of the manual into the sections that the search finds.
import Slugger from 'github-slugger'
import { lexer, type MarkedToken, type Token } from 'marked'
import { plain } from './pages'

export interface Section {
  /** The name of the page, such as `tasks/logs`. */
  page: string
  title: string
  /** Empty, like the anchor, for the text below the title. */
  heading: string
  anchor: string
  /** The paragraphs, list items, table rows and code blocks, as plain text. */
  blocks: string[]
}

function inlineText(tokens: Token[]): string {
  return (tokens as MarkedToken[]).map((token) => {
    if (token.type === 'image') return ''
    if ('tokens' in token && token.tokens) return inlineText(token.tokens)
    return 'text' in token ? token.text : ' '
  }).join('')
}

function blocksOf(tokens: Token[]): string[] {
  return (tokens as MarkedToken[]).flatMap((token) => {
    if (token.type === 'list') return token.items.flatMap((item) => blocksOf(item.tokens))
    if (token.type === 'blockquote') return blocksOf(token.tokens)
    if (token.type === 'table') return token.rows.map((row) => row.map((cell) => inlineText(cell.tokens)).filter(Boolean).join(' · '))
    return token.type === 'html' ? [] : inlineText([token])
  })
}

/** The sections of a page, with the anchors that `render` gives their headings. */
export function sectionsOf(page: string, markdown: string): Section[] {
  const slugger = new Slugger()
  const sections: Section[] = []
  for (const token of lexer(markdown) as MarkedToken[]) {
    if (token.type !== 'heading') {
      sections.at(-1)?.blocks.push(...blocksOf([token]).map((block) => block.replace(/\s+/g, ' ').trim()).filter(Boolean))
      continue
    }
    const heading = inlineText(token.tokens)
    const anchor = slugger.slug(plain(token.tokens))
    const title = sections[0]?.title
    sections.push(title === undefined ? { page, title: heading, heading: '', anchor: '', blocks: [] } : { page, title, heading, anchor, blocks: [] })
  }
  return sections
}
