// The type and size of an entry, as text.
import type { KeyValue } from '../../api/types'
import { type Key, number, t } from '../../text'

const types: Readonly<Record<string, Key>> = { value: 'state.type.value', list: 'state.type.list', hash: 'state.type.hash' }
export const typeText = (type: string): string => (types[type] ? t(types[type]) : type)
const sizes: Readonly<Record<string, Key>> = { value: 'state.size.value', list: 'state.size.list', hash: 'state.size.hash' }
export const sizeText = ({ type, size }: Pick<KeyValue, 'type' | 'size'>): string => (sizes[type] ? t(sizes[type], { n: size }) : number(size))
