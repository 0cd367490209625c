/** What marks an error in a form. The name has no message of the class `fault`. */
export const errorMarks = '.fault, .box.bad, .definition-name [aria-invalid="true"]'

/** Scrolls to the form's first message that a selector matches, and focuses its field. */
export function reveal(form: HTMLElement | null, selector: string): void {
  const message = form?.querySelector(selector)
  const field = message?.closest('.field')
  const input = field?.querySelector<HTMLElement>('[data-input]') ?? field?.querySelector<HTMLElement>('input, textarea')
  input?.focus({ preventScroll: true })
  message?.scrollIntoView({ block: 'center' })
}
