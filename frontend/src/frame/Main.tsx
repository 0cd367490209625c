import { type ReactNode, useLayoutEffect, useRef } from 'react'
import { Boundary } from './window/Boundary'

/** The scrolling area of the screens. Each path starts at the top; a change of the query retains the position. */
export function Main({ path, children }: { path: string; children: ReactNode }): ReactNode {
  const main = useRef<HTMLElement>(null)
  const shown = useRef(path)
  // A layout effect runs before the effects in which a screen scrolls to an anchor.
  useLayoutEffect(() => {
    if (shown.current !== path) main.current?.scrollTo(0, 0)
    shown.current = path
  }, [path])
  return <main ref={main} className="main" id="main" tabIndex={-1}><Boundary at={path}>{children}</Boundary></main>
}
