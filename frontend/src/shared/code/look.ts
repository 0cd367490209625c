// How code looks: the tokens of the design system, so that every look has its code.
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { EditorView } from '@codemirror/view'
import { tags } from '@lezer/highlight'

const highlight = HighlightStyle.define([
  { tag: [tags.keyword, tags.modifier, tags.operatorKeyword, tags.controlKeyword, tags.definitionKeyword], color: 'var(--sb-code-keyword)' },
  { tag: [tags.string, tags.special(tags.string), tags.regexp, tags.character], color: 'var(--sb-code-string)' },
  { tag: [tags.number, tags.bool, tags.null, tags.atom], color: 'var(--sb-code-number)' },
  { tag: [tags.comment, tags.meta], color: 'var(--sb-quiet)', fontStyle: 'italic' },
  { tag: [tags.typeName, tags.className, tags.namespace], color: 'var(--sb-code-type)' },
  { tag: [tags.function(tags.variableName), tags.function(tags.propertyName), tags.definition(tags.propertyName), tags.propertyName], color: 'var(--sb-code-name)' },
  { tag: tags.invalid, color: 'var(--sb-down)' },
  { tag: tags.heading, fontWeight: '600' },
])

const view = EditorView.theme({
  '&': { color: 'var(--sb-text)', backgroundColor: 'var(--sb-bg)', border: '1px solid var(--sb-line)', borderRadius: '6px', fontSize: 'var(--sb-body)' },
  '&.cm-focused': { outline: 'none', borderColor: 'var(--sb-focus)', boxShadow: '0 0 0 1px var(--sb-focus)' },
  // The scroller and not the whole cuts off: in WebKitGTK completions would be cut off too.
  '.cm-scroller': { fontFamily: 'var(--sb-mono)', lineHeight: '1.5', overflow: 'auto', borderRadius: '5px' },
  '.cm-content': { padding: 'var(--sb-2) 0', caretColor: 'var(--sb-text)' },
  '.cm-cursor, .cm-dropCursor': { borderLeftColor: 'var(--sb-text)', borderLeftWidth: '2px' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': { background: 'var(--sb-code-selected) !important' },
  '.cm-gutters': { backgroundColor: 'var(--sb-side)', color: 'var(--sb-quiet)', borderRight: '1px solid var(--sb-line)' },
  '.cm-activeLine': { backgroundColor: 'transparent' },
  '&.cm-focused .cm-activeLine': { backgroundColor: 'var(--sb-code-line)' },
  '.cm-activeLineGutter': { backgroundColor: 'var(--sb-hover)', color: 'var(--sb-text)' },
  '.cm-matchingBracket, &.cm-focused .cm-matchingBracket': { backgroundColor: 'var(--sb-chosen)', outline: '1px solid var(--sb-accent)' },
  '.cm-searchMatch': { backgroundColor: 'var(--sb-warn)', outline: '1px solid var(--sb-unknown)' },
  '.cm-searchMatch-selected': { backgroundColor: 'var(--sb-chosen)' },
  '.cm-selectionMatch': { backgroundColor: 'var(--sb-hover)' },
  '.cm-foldPlaceholder': { backgroundColor: 'var(--sb-hover)', border: '1px solid var(--sb-line)', color: 'var(--sb-quiet)', padding: '0 var(--sb-1)' },
  '.cm-panels': { backgroundColor: 'var(--sb-side)', color: 'var(--sb-text)', fontFamily: 'var(--sb-font)' },
  '.cm-panels.cm-panels-top': { borderBottom: '1px solid var(--sb-line)' },
  '.cm-panels.cm-panels-bottom': { borderTop: '1px solid var(--sb-line)' },
  '.cm-textfield': { backgroundColor: 'var(--sb-bg)', color: 'var(--sb-text)', border: '1px solid var(--sb-line)', borderRadius: '4px', fontSize: 'var(--sb-small)' },
  '.cm-button': { background: 'var(--sb-bg)', color: 'var(--sb-text)', border: '1px solid var(--sb-line)', borderRadius: '4px', fontSize: 'var(--sb-small)' },
  '.cm-panel.cm-search label': { fontSize: 'var(--sb-small)' },
  '.cm-panel.cm-search [name=close], .cm-panel.cm-panel-lint [name=close]': { color: 'var(--sb-text)', fontSize: 'var(--sb-title)' },
  '.cm-tooltip': { backgroundColor: 'var(--sb-raised)', color: 'var(--sb-text)', border: '1px solid var(--sb-line)', borderRadius: '4px', maxWidth: '70ch', zIndex: '300' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul': { fontFamily: 'var(--sb-mono)', fontSize: 'var(--sb-small)' },
  '.cm-tooltip.cm-tooltip-autocomplete > ul > li': { padding: '2px var(--sb-2)' },
  '.cm-tooltip-autocomplete ul li[aria-selected]': { backgroundColor: 'var(--sb-chosen)', color: 'var(--sb-text)' },
  '.cm-completionMatchedText': { textDecoration: 'none', fontWeight: '700' },
  '.cm-completionDetail': { color: 'var(--sb-quiet)', fontStyle: 'normal' },
  '.cm-completionInfo': { padding: 'var(--sb-2) var(--sb-3)', whiteSpace: 'pre-wrap', fontSize: 'var(--sb-small)' },
  '.cm-hover': { padding: 'var(--sb-2) var(--sb-3)', whiteSpace: 'pre-wrap', fontFamily: 'var(--sb-mono)', fontSize: 'var(--sb-small)', maxHeight: '40vh', overflow: 'auto' },
  '.cm-diagnostic': { padding: 'var(--sb-1) var(--sb-3)', fontSize: 'var(--sb-small)', whiteSpace: 'pre-wrap' },
  '.cm-diagnostic-error': { borderLeft: '4px solid var(--sb-down)' },
  '.cm-diagnostic-warning': { borderLeft: '4px solid var(--sb-unknown)' },
  '.cm-diagnostic-info': { borderLeft: '4px solid var(--sb-focus)' },
  // WebKitGTK ignores a style or color in the text-decoration shorthand.
  '.cm-lintRange-error': { backgroundImage: 'none', textDecorationLine: 'underline', textDecorationStyle: 'wavy', textDecorationColor: 'var(--sb-down)', textUnderlineOffset: '3px' },
  '.cm-lintRange-warning': { backgroundImage: 'none', textDecorationLine: 'underline', textDecorationStyle: 'wavy', textDecorationColor: 'var(--sb-unknown)', textUnderlineOffset: '3px' },
  '.cm-lintRange-info': { backgroundImage: 'none', textDecorationLine: 'underline', textDecorationStyle: 'dotted', textDecorationColor: 'var(--sb-focus)', textUnderlineOffset: '3px' },
  '.cm-lint-marker': { width: '0.8em', height: '0.8em', borderRadius: '50%', marginTop: 'var(--sb-1)', content: '""' },
  '.cm-lint-marker-error': { content: '""', backgroundColor: 'var(--sb-down)', borderRadius: '1px' },
  '.cm-lint-marker-warning': { content: '""', backgroundColor: 'var(--sb-unknown)' },
  '.cm-lint-marker-info': { content: '""', backgroundColor: 'var(--sb-focus)' },
  '.cm-line.cm-marker': { backgroundColor: 'var(--sb-code-line)', boxShadow: 'inset 3px 0 var(--sb-accent)' },
  '.cm-line.cm-marker-failed, &.cm-focused .cm-line.cm-marker-failed': { backgroundColor: 'color-mix(in srgb, var(--sb-down) 12%, transparent)', boxShadow: 'inset 3px 0 var(--sb-down)' },
  // Containment stops a long error from widening the document.
  '.cm-marker-error': {
    contain: 'inline-size', padding: 'var(--sb-1) var(--sb-3)', backgroundColor: 'var(--sb-bad)', boxShadow: 'inset 3px 0 var(--sb-down)', color: 'var(--sb-down)',
    fontFamily: 'var(--sb-font)', fontSize: 'var(--sb-small)', fontWeight: '500', whiteSpace: 'pre-wrap', overflowWrap: 'anywhere',
  },
  '.cm-lintPoint::after': { borderBottomColor: 'var(--sb-down)' },
})

export const look = [view, syntaxHighlighting(highlight)]
