// An OPC UA server for tests: node server.mjs PORT FOLDER. It trusts every client, and stores its certificate in FOLDER.
import { existsSync } from 'node:fs'
import { DataType, MessageSecurityMode, OPCUACertificateManager, OPCUAServer, SecurityPolicy, StatusCodes, Variant, VariantArrayType } from 'node-opcua'

const [port, folder] = process.argv.slice(2)
const restarted = existsSync(`${folder}/own`)
const server = new OPCUAServer({
  port: Number(port),
  host: '127.0.0.1',
  hostname: 'localhost',
  securityModes: [MessageSecurityMode.None, MessageSecurityMode.Sign, MessageSecurityMode.SignAndEncrypt],
  securityPolicies: [SecurityPolicy.None, SecurityPolicy.Basic256Sha256, SecurityPolicy.Aes128_Sha256_RsaOaep, SecurityPolicy.Aes256_Sha256_RsaPss],
  serverCertificateManager: new OPCUACertificateManager({ rootFolder: folder, automaticallyAcceptUnknownCertificate: true }),
  userCertificateManager: new OPCUACertificateManager({ rootFolder: `${folder}/users` }),
  userManager: { isValidUser: (user, password) => user === 'operator' && password === 'plant-s3cret' },
  maxConnectionsPerEndpoint: 100,
  serverCapabilities: { maxSessions: 100, operationLimits: { maxNodesPerRead: 50, maxMonitoredItemsPerCall: 50 } },
})
await server.initialize()

const space = server.engine.addressSpace
if (restarted) space.registerNamespace('urn:added') // changes the index of urn:plant
const plant = space.registerNamespace('urn:plant')
const add = (name, dataType, value, more = {}) => {
  const arrayType = Array.isArray(value) ? VariantArrayType.Array : VariantArrayType.Scalar
  const variable = plant.addVariable({ organizedBy: space.rootFolder.objects, nodeId: `s=${name}`, browseName: name, dataType, valueRank: Array.isArray(value) ? 1 : -1, ...more })
  variable.setValueFromSource({ dataType, arrayType, value }, more.status)
  return variable
}
add('Level', DataType.Double, 1.5)
add('Setpoint', DataType.Float, 21.3)
add('Count', DataType.Int16, -2)
add('Total', DataType.UInt64, 7)
add('Running', DataType.Boolean, false)
add('Recipe', DataType.String, 'Käse')
add('Profile', DataType.Int32, [1, 2, 3])
add('Serial', DataType.String, 'A1', { accessLevel: 'CurrentRead', userAccessLevel: 'CurrentRead' })
add('Drift', DataType.Double, 9, { status: StatusCodes.UncertainSensorNotAccurate })
add('Zones', DataType.Float, [20.5, NaN, 22.5])
plant.addVariable({
  organizedBy: space.rootFolder.objects, nodeId: 's=Sessions', browseName: 'Sessions', dataType: DataType.UInt32, minimumSamplingInterval: 1000,
  value: { get: () => new Variant({ dataType: DataType.UInt32, value: server.currentSessionCount }) },
})
// The first 200 counters change while Counting is true.
const organizedBy = plant.addFolder(space.rootFolder.objects, { nodeId: 's=Counters', browseName: 'Counters' })
const counters = Array.from({ length: 1100 }, (_, i) => add(`C${i}`, DataType.Int32, 0, { organizedBy })).slice(0, 200)
const counting = add('Counting', DataType.Boolean, false)
let count = 0
setInterval(() => {
  if (!counting.readValue().value.value) return
  count++
  for (const counter of counters) counter.setValueFromSource({ dataType: DataType.Int32, value: count })
}, 50)
// Dose counts its writes and never confirms them.
const dose = add('Dose', DataType.Double, 0)
dose.writeValue = () => dose.setValueFromSource({ dataType: DataType.Double, value: dose.readValue().value.value + 1 })
await server.start()
