// Prints the messages of each line of the input. Arguments: a folder node_modules, and the format.
const [modules, format] = process.argv.slice(2)

function named(tag, elements) {
  const values = elements.flatMap((components, i) => components.map((value, j) => [`${tag}-${i + 1}.${j + 1}`, value]))
  return { '': tag, ...Object.fromEntries(values.filter(([, value]) => value !== '')) }
}

function x12(text) {
  const { X12Parser } = require(`${modules}/node-x12`)
  const segment = ({ tag, elements }) => named(tag, elements.map(({ value }) => value.split('>')))
  return new X12Parser(true).parse(text).functionalGroups.flatMap((group) => group.transactions).map((one) => [one.header, ...one.segments].map(segment))
}

function edifact(text) {
  const parser = new (require(`${modules}/edifact`).Parser)()
  const messages = []
  let [tag, elements] = ['', []]
  parser.on('opensegment', (name) => ([tag, elements] = [name, []]))
  parser.on('element', () => elements.push([]))
  parser.on('component', (value) => elements.at(-1).push(value))
  parser.on('closesegment', () => {
    if (tag === 'UNH') messages.push([])
    if (!['UNB', 'UNT', 'UNZ'].includes(tag)) messages.at(-1).push(named(tag, elements))
  })
  parser.encoding('UNOY')
  parser.write(text)
  parser.end()
  return messages
}

console.log(JSON.stringify(require('node:fs').readFileSync(0, 'utf8').split('\n').map({ x12, edifact }[format])))
