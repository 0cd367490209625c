import { useEffect, useState } from 'react'
import type * as PlotModule from './Plot'

let loaded: typeof PlotModule | undefined

/**
 * Loads uPlot and returns the module that draws with it, or undefined until then. A failure goes
 * to the error boundary. React.lazy is not used because Suspense delays its content by 300 ms.
 */
export function usePlot(): typeof PlotModule | undefined {
  const [module, setModule] = useState(loaded)
  useEffect(() => {
    import('./Plot').then((next) => setModule((loaded = next)), (error: unknown) => setModule(() => { throw error }))
  }, [])
  return module
}
