// Packages that cover the templates of "signalbox new" and the starter code.
import starters from '../../node/internal/ops/starter/testdata/packages.json'
import { template } from '../src/screens/packages/template'
import type { Files } from '../src/shared/packages/files'

/** Yields each package with the name of its folder. */
export function* packages(): Generator<[string, Files]> {
  for (const language of ['typescript', 'python'] as const) {
    yield [`${language}/new`, template('orders', language)]
    yield [`${language}/workflow`, template('orders', language, 'workflow')]
  }
  yield* Object.entries(starters)
}
