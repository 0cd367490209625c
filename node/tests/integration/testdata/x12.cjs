// Does the work of x12.yaml. Arguments: a folder node_modules, the file to read, and the one to write.
const fs = require('node:fs')
const [modules, source, result] = process.argv.slice(2)
const { X12Parser } = require(`${modules}/node-x12`)

const lines = ['order,sku,qty,price']
for (const group of new X12Parser(true).parse(fs.readFileSync(source, 'utf8')).functionalGroups) {
  for (const { segments } of group.transactions) {
    const order = segments.find(({ tag }) => tag === 'BEG').valueOf(3)
    for (const item of segments) if (item.tag === 'PO1') lines.push([order, item.valueOf(7), item.valueOf(2), item.valueOf(4)].join())
  }
}
fs.writeFileSync(result, `${lines.join('\n')}\n`)
