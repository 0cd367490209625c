import { expect, it } from 'vitest'
import { firstFile, isPython } from '../../shared/packages/files'
import { template } from './template'

it('starts from what the command line writes', () => {
  const files = template('orders')
  expect(Object.keys(files).sort()).toEqual(['signalbox.yaml', 'src/hello.test.ts', 'src/hello.ts'])
  expect(files['src/hello.ts']?.text).toContain('name: "orders.hello"')
})

it('has a Python template', () => {
  const files = template('orders', 'python')
  expect(Object.keys(files).sort()).toEqual(['hello.py', 'signalbox.yaml', 'test_hello.py'])
  expect([isPython(files), firstFile(files, undefined)]).toEqual([true, 'hello.py'])
  expect(isPython({ ...files, ...template('orders') })).toBe(false)
})

it('has a workflow in both languages', () => {
  expect(Object.keys(template('orders', 'typescript', 'workflow')).sort()).toEqual(['signalbox.yaml', 'src/fulfil.test.ts', 'src/fulfil.ts'])
  expect(Object.keys(template('orders', 'python', 'workflow')).sort()).toEqual(['fulfil.py', 'signalbox.yaml', 'test_fulfil.py'])
})
