// The setup of a Modbus meter, from its connection to the receiver of its readings.
import { createServer } from 'node:net'
import { around, fieldAt, formDownTo, newForm, newPath, openForm } from './definitionforms.mjs'
import { temporaryCluster, temporaryServer } from './temporary.mjs'

/** The holding registers have 230.5 as a float, 215, and the marker of a missing sensor. */
const meter = () => createServer((socket) => socket.on('error', () => socket.destroy()).on('data', (request) => {
  const [from, size] = [8, 10].map((at) => 2 * request.readUInt16BE(at))
  const reply = [request[7], size, ...Buffer.from('4366800000d78000', 'hex').subarray(from, from + size)]
  socket.write(Buffer.from([...request.subarray(0, 5), reply.length + 1, request[6], ...reply]))
}))

/** Opens the form of a new channel, and waits until its live values have a temperature. */
async function openMeter(studio, registers, values) {
  const port = await temporaryServer(studio, meter())
  const cluster = await temporaryCluster(studio, { 'outgoing/meters': { type: 'modbus', host: '127.0.0.1', port, allow: ['127.0.0.1'] } })
  await openForm(studio, cluster, newPath('channel', 'hall', { transport: 'modbus', connection: 'meters', modbus: { unit: 1, registers }, readings: { values } }))
  await studio.page.getByText('21.5 °C').waitFor()
}

const celsius = { scale: 0.1, unit: '°C' }

const openHall = (studio) => openMeter(studio, { voltage: 'holding:0:float32', temperature: 'holding:2:int16' }, { voltage: { unit: 'V' }, temperature: celsius })

export const devices = {
  'device-connection': newForm('outgoing', 'meters', { type: 'modbus', host: '192.168.10.20', allow: ['192.168.10.20'] }),
  async 'device-registers'(studio) {
    const { page } = studio
    await openHall(studio)
    return around(page, fieldAt(page, '/modbus/unit'), fieldAt(page, '/modbus/registers'))
  },
  async 'device-forward'(studio) {
    const { page, button, dialog } = studio
    await openHall(studio)
    await button('Forward to an HTTP receiver').click()
    await dialog.getByLabel('URL', { exact: true }).fill('https://energy.example/readings')
    await page.evaluate(() => document.activeElement.blur())
    return dialog
  },
  async 'device-values'(studio) {
    const { page } = studio
    const rules = { ...celsius, deadband: 0.5 }
    await openMeter(studio, { indoor: 'holding:2:int16', outdoor: 'holding:3:int16' }, { indoor: rules, outdoor: rules })
    await page.getByLabel('The device sends special numbers').click()
    for (const name of ['indoor', 'outdoor']) await page.getByLabel(`No-value markers: ${name}`).fill('0x8000')
    await page.getByText('The device reports no value.').waitFor()
    return around(page, fieldAt(page, '/modbus/registers'))
  },
  async 'device-serial'(studio) {
    const { page, button } = studio
    const device = '/dev/serial/by-id/usb-RS485-port0'
    const cluster = await studio.clusters.test()
    await page.route('**/serial-ports', (route) => route.fulfill({ json: { items: [device] } }))
    studio.afterPicture.push(() => page.unroute('**/serial-ports'))
    await openForm(studio, cluster, '/new/outgoing')
    await button('Modbus').click()
    await page.locator('#name').fill('line-1')
    await page.getByText('Serial port (RTU)').click()
    await fieldAt(page, '/modbus/serial/node').locator('.chip').click()
    await button(device).click()
    return formDownTo(page, ['/modbus/serial'])
  },
}
