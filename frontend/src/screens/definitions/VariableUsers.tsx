// Beside a variable's form: what a change of its value affects.
import { useReferences } from '../../api/queries'
import type { Cluster } from '../../api/types'
import { href } from '../../shared/router/router'
import { kindName } from '../../shared/ui/kinds'
import { Shown } from '../../shared/ui/states'
import { t } from '../../text'

const maxUsers = 10

export default function VariableUsers({ cluster, name }: { cluster: Cluster; name: string | undefined }) {
  return (
    <section className="box variable-users" aria-label={t('objects.usedBy')}>
      <h2>{t('objects.usedBy')}</h2>
      {name === undefined ? <p className="quiet">{t('variables.unused')}</p> : <Users cluster={cluster} name={name} />}
    </section>
  )
}

function Users({ cluster, name }: { cluster: Cluster; name: string }) {
  const references = useReferences(cluster.id, 'variable', name)
  return (
    <Shown of={references}>
      {(all) => (all.length === 0 ? <p className="quiet">{t('variables.unused')}</p> : (
        <ul>
          {all.slice(0, maxUsers).map((one, i) => (
            <li key={i}>
              {kindName(one.kind)} <a href={href(['c', cluster.id, 'd', one.kind, one.name], { tab: 'form' })}>{one.name}</a> <code>{one.code ?? one.pointer?.slice(1)}</code>
            </li>
          ))}
          {all.length > maxUsers && <li><a href={href(['c', cluster.id, 'd', 'variable', name], { tab: 'references' })}>{t('bulk.more', { n: all.length - maxUsers })}</a></li>}
        </ul>
      ))}
    </Shown>
  )
}
