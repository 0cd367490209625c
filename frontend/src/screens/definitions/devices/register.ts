// The parts of TABLE:ADDRESS[:TYPE[:ORDER]][[COUNT]].

export type RegisterParts = Record<'table' | 'address' | 'type' | 'order' | 'count', string>

export const tables = ['holding', 'input', 'coil', 'discrete']
export const types = ['uint16', 'int16', 'uint32', 'int32', 'uint64', 'int64', 'float32', 'float64', 'string', ...Array.from({ length: 16 }, (_, n) => `bit${n}`)]
export const ordersOf = (type: string): string[] => (type === 'string' ? ['abcd', 'badc'] : ['abcd', 'cdab', 'badc', 'dcba'])
export const hasBits = (table: string): boolean => table === 'coil' || table === 'discrete'

export function partsOf(source: unknown): RegisterParts | undefined {
  const match = typeof source === 'string' ? /^([a-z]+):(\d+)(?::(\w+)(?::(\w+))?)?(?:\[(\d+)\])?$/.exec(source) : null
  const [, table = '', address = '', type = 'uint16', order = '', count = ''] = match ?? []
  return tables.includes(table) && types.includes(type) ? { table, address, type, order, count } : undefined
}

export function registerOf({ table, address, type, order, count }: RegisterParts): string {
  return [table, address, ...(hasBits(table) ? [] : [type, order])].filter(Boolean).join(':') + (count && `[${count}]`)
}

/** A string's count is its length, so it does not carry over to other types. */
export function withType(parts: RegisterParts, type: string): RegisterParts {
  const count = type === 'string' ? '8' : parts.type === 'string' || type.startsWith('bit') ? '' : parts.count
  return { ...parts, type, count, order: ordersOf(type).includes(parts.order) ? parts.order : '' }
}

/** The register of the same type at the next address. */
export function following(source: unknown): string {
  const parts = partsOf(source)
  if (!parts) return 'holding:0:uint16'
  const words = parts.type.endsWith('64') ? 4 : parts.type.endsWith('32') ? 2 : 1
  return registerOf({ ...parts, address: String(Number(parts.address) + words * Number(parts.count || 1)) })
}
