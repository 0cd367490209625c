import { CodeEditor } from '../../shared/code/CodeEditor'
import { languageOf, textOf } from '../../shared/packages/files'
import { Panel } from '../../shared/ui/Panel'
import { toYAML } from '../../shared/values/yaml'
import { t } from '../../text'
import type { Plan } from './plan'

/** The code and definitions that will be created, without the API key. */
export function Preview({ plan }: { plan: Plan }) {
  const [path, file] = Object.entries(plan.code?.files ?? {})[0] ?? []
  const yaml = [...plan.prerequisites, plan.trigger].map(({ kind, name, spec }) => toYAML(kind, name, 'key' in spec ? { ...spec, key: '•••' } : spec)).join('---\n')
  return (
    <div className="guide-preview">
      {path && (
        <Panel title={t('guide.code')} actions={<code className="quiet">{path}</code>}>
          <CodeEditor label={t('guide.code')} value={textOf(file)} language={languageOf(path)} minHeight="6em" maxHeight="none" />
        </Panel>
      )}
      <Panel title={t('guide.definitions')}>
        <CodeEditor label={t('guide.definitions')} value={yaml} language="yaml" minHeight="6em" maxHeight="none" />
      </Panel>
    </div>
  )
}
