// Definitions as YAML.
import { stringify } from 'yaml'
import { shown } from '../../api/json'

export const writeYAML = (value: unknown): string => shown(stringify(value, { lineWidth: 0 }))

export const toYAML = (kind: string, name: string, spec: unknown): string => writeYAML({ kind, name, spec })
