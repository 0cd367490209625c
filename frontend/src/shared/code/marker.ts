// Highlights one line and shows its error below it. The marker moves with the text as it is edited.
import { type EditorState, StateEffect, StateField } from '@codemirror/state'
import { Decoration, type DecorationSet, EditorView, WidgetType } from '@codemirror/view'
import type { Marker } from './types'

class Note extends WidgetType {
  readonly text: string

  constructor(text: string) {
    super()
    this.text = text
  }

  override eq(other: Note): boolean {
    return other.text === this.text
  }

  toDOM(): HTMLElement {
    const dom = document.createElement('div')
    dom.className = 'cm-marker-error'
    dom.textContent = this.text
    return dom
  }
}

interface Shown {
  marker?: Marker | undefined
  /** An offset in the marked line. */
  at: number
}

const setMarker = StateEffect.define<Marker | undefined>()

function decorations(state: EditorState, { marker, at }: Shown): DecorationSet {
  if (!marker || at < 0) return Decoration.none
  const line = state.doc.lineAt(at)
  if (!marker.error) return Decoration.set(Decoration.line({ class: 'cm-marker' }).range(line.from))
  return Decoration.set([Decoration.line({ class: 'cm-marker cm-marker-failed' }).range(line.from), Decoration.widget({ widget: new Note(marker.error), block: true, side: 1 }).range(line.to)], true)
}

export const markerField = StateField.define<Shown>({
  create: () => ({ at: -1 }),
  update(shown, change) {
    const effect = change.effects.find((one) => one.is(setMarker))
    if (effect) {
      const marker = effect.value, { doc } = change.state
      return { marker, at: marker && marker.line >= 1 && marker.line <= doc.lines ? doc.line(marker.line).from : -1 }
    }
    if (!change.docChanged || shown.at < 0) return shown
    const line = change.startState.doc.lineAt(shown.at)
    return { ...shown, at: change.changes.touchesRange(line.from, line.to) === 'cover' ? -1 : change.changes.mapPos(shown.at, 1) }
  },
  provide: (field) => EditorView.decorations.compute([field], (state) => decorations(state, state.field(field))),
})

/** Does nothing if the document already has this marker, which may have moved since. */
export function showMarker(view: EditorView, marker: Marker | undefined): void {
  if (view.state.field(markerField).marker !== marker) view.dispatch({ effects: setMarker.of(marker) })
}
