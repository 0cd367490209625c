// Names the form's fields in the host's errors, which use the keys of node.toml.
import { type Key, t } from '../../text'

const fields = new Map<string, Key>([
  ['--cluster', 'setup.cluster'], ['--node', 'setup.name'], ['advertise', 'setup.advertise'], ['control', 'setup.control'], ['floating_address', 'setup.floating'], ['name', 'setup.name'], ['network', 'setup.network'],
  ['odb', 'setup.odb'], ['python', 'setup.python'], ['traffic', 'setup.traffic'], ['upgrade_keys', 'setup.upgradeKeys'],
])

/** A quoted value, which is skipped, a flag or a key. A key that is also an ordinary word counts only at the start of a clause. */
const key = /"(?:\\.|[^"\\])*"|(?<![\w/.-])(?:--[a-z-]+|[a-z]+_[a-z]+|advertise|(?<=^|[:;]\s|\n)[a-z]+)(?![\w/-]|\.\w)/g

const settingOf = (word: string): string => word.replace(/^--/, '').replaceAll('-', '_')

/** Whether an error names one of these settings. */
export const namesSetting = (text: string, settings: readonly string[]): boolean => text.match(key)?.some((word) => settings.includes(settingOf(word))) ?? false

export const withSettingLabels = (text: string): string =>
  text.replace(key, (word) => {
    const label = fields.get(word) ?? fields.get(settingOf(word))
    return label ? `“${t(label)}”` : word
  })
