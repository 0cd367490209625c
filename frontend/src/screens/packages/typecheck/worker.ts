// The worker's entry point. It responds to each request on the port that came with it.
import { type Queries, queries } from './queries'

addEventListener('message', ({ data: { query, args }, ports: [port] }: MessageEvent<{ query: keyof Queries; args: never }>) => {
  try {
    port?.postMessage({ result: queries[query](args) })
  } catch (error) {
    port?.postMessage({ error: String(error) })
  }
})
