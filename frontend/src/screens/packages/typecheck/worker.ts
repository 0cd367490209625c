// The worker's entry point. It responds to each request on the port that came with it.
import { type Position, type Queries, queries } from './queries'

/** Each query reads only some of the arguments, which the signature of `ask` in client.ts requires. */
interface Question {
  query: keyof Queries
  args: Position & { explicit: boolean; label: string }
}

addEventListener('message', ({ data: { query, args }, ports: [port] }: MessageEvent<Question>) => {
  try {
    port?.postMessage({ result: queries[query](args) })
  } catch (error) {
    port?.postMessage({ error: String(error) })
  }
})
