// Remote systems on loopback for the browser tests.
import { once } from 'node:events'
import { createServer as httpServer } from 'node:http'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'

export async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  server.unref()
  return server.address().port
}

/** An HTTP API. While `down` is true, it drops every connection. */
export async function partnerAPI() {
  const partner = { down: false }
  const port = await listen(httpServer((request, response) => (partner.down ? request.socket.destroy() : response.end('{}'))))
  return Object.assign(partner, { url: `http://127.0.0.1:${port}` })
}

/** An SMTP server. `mails` holds the text of each accepted mail, without soft line breaks. */
export async function mailbox() {
  const mails = []
  const port = await listen(createServer((socket) => {
    let lines
    const reply = (text) => socket.write(text + '\r\n')
    reply('220 mailbox')
    createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => socket.destroy()).on('line', (line) => {
      if (lines && line !== '.') {
        lines.push(line)
        return
      }
      if (lines) mails.push(lines.join('\n').replaceAll('=\n', ''))
      lines = line === 'DATA' ? [] : undefined
      if (line === 'QUIT') socket.end('221 bye\r\n')
      else reply(lines ? '354 send the mail' : '250 ok')
    })
  }))
  return { port, mails }
}
