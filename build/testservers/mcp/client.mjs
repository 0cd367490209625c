// client.mjs URL MODE TOOL ARGUMENTS
// Lists the tools of an MCP server and calls one. The client knows neither the authorization server nor a scope.
import { Client, ClientCredentialsProvider, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'

const [url, mode, name, args] = process.argv.slice(2)
const authProvider = new ClientCredentialsProvider({ clientId: 'agent', clientSecret: 'secret' })
const client = new Client({ name: 'test', version: '1' }, { versionNegotiation: { mode } })
await client.connect(new StreamableHTTPClientTransport(new URL(url), { authProvider }))
const { tools } = await client.listTools()
const result = await client.callTool({ name, arguments: JSON.parse(args) })
console.log(JSON.stringify({ version: client.getNegotiatedProtocolVersion(), tools, result }))
await client.close()
