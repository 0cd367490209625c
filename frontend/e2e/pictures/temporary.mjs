// Clusters and servers that exist for one picture, so that no other picture shows them.
import { createServer } from 'node:http'
import { listen } from '../servers.mjs'
import { connect } from './clusters.mjs'

/** Starts a node with these definitions. */
export async function temporaryCluster(studio, definitions) {
  const up = await studio.cluster({ demo: false })
  studio.afterPicture.push(up.stop)
  const cluster = await connect(studio, up, { name: 'Site', environment: 'test', colour: '#1971c2' })
  studio.afterPicture.push(() => studio.app(`clusters/${cluster.id}`, { method: 'DELETE' }))
  await cluster.put(definitions)
  return cluster
}

/** Returns the server's port on loopback. */
export function temporaryServer(studio, server) {
  studio.afterPicture.push(async () => server.close())
  return listen(server)
}

/** Returns the settings of a connection whose server always responds with this content. */
export async function temporaryAPI(studio, type, content) {
  const port = await temporaryServer(studio, createServer((_, response) => response.setHeader('Content-Type', type).end(content)))
  return { url: `http://127.0.0.1:${port}`, allow: ['127.0.0.1'] }
}
