// Promotions and upgrades of several clusters: the list, and the way to one of them.
import { Button } from '@mantine/core'
import { Layers } from 'lucide-react'
import { useRollouts } from '../../api/rollouts'
import type { Cluster, Rollout } from '../../api/types'
import { PlainList } from '../../shared/list/PlainList'
import { href, type Route } from '../../shared/router/router'
import { PageHeader } from '../../shared/ui/PageHeader'
import { Blank, Shown } from '../../shared/ui/states'
import { StatusBadge } from '../../shared/ui/Status'
import { Ago } from '../../shared/ui/time'
import { t } from '../../text'
import { NewRollout } from './NewRollout'
import { ReviewCopy, ReviewPromotion } from './ReviewPromotion'
import { ReviewRevert } from './ReviewRevert'
import { RolloutPage } from './RolloutPage'
import { useRuns } from './runs'
import { summaryOf, toneOf } from './summary'

export default function Rollouts({ clusters, route }: { clusters: Cluster[]; route: Route }) {
  const rollouts = useRollouts()
  const runs = useRuns()
  const [, id, view] = route.path
  if (id === 'copy') return <ReviewCopy key={href(route.path, route.query)} clusters={clusters} query={route.query} />
  return (
    <Shown of={rollouts}>
      {(all) => {
        if (id === undefined) return <RolloutList rollouts={all} />
        if (id === 'new') return <NewRollout key={href(route.path, route.query)} clusters={clusters} rollouts={all} query={route.query} />
        const rollout = all.find((one) => one.id === id)
        if (rollout?.source && !runs.has(id)) {
          if (view === 'review' && !rollout.reverting) return <ReviewPromotion key={`${id} ${rollout.version}`} rollout={rollout} source={rollout.source} clusters={clusters} />
          if (view === 'revert') return <ReviewRevert key={`${id} ${rollout.version}`} rollout={rollout} clusters={clusters} />
        }
        return rollout
          ? <RolloutPage key={id} rollout={rollout} clusters={clusters} />
          : <Blank title={t('error.title.missing')}><a href={href(['rollouts'])}>{t('rollout.title')}</a></Blank>
      }}
    </Shown>
  )
}

function RolloutList({ rollouts }: { rollouts: Rollout[] }) {
  const runs = useRuns()
  const promote = <Button component="a" href={href(['compare'])}>{t('rollout.newPromotion')}</Button>
  return (
    <div className="page">
      <PageHeader title={t('rollout.title')} help={t('rollout.help')}>
        <Button variant="default" component="a" href={href(['rollouts', 'new'])}>{t('rollout.newUpgrade')}</Button>
        {rollouts.length > 0 && promote}
      </PageHeader>
      <PlainList rows={rollouts} text={(one) => one.name} empty={<Blank icon={Layers} title={t('rollout.empty')} help={t('rollout.empty.help')}>{promote}</Blank>}>
        {(found) => (
          <table className="plain">
            <thead><tr><th>{t('column.name')}</th><th>{t('column.kind')}</th><th>{t('column.state')}</th><th>{t('rollout.completed')}</th><th>{t('rollout.created')}</th></tr></thead>
            <tbody>
              {found.map((one) => {
                const summary = summaryOf(one, runs.has(one.id))
                return (
                  <tr key={one.id}>
                    <td><a href={href(['rollouts', one.id])}>{one.name}</a></td>
                    <td>{t(one.source ? 'rollout.promotion' : 'place.upgrade')}</td>
                    <td><StatusBadge tone={toneOf(summary)} label={t(`rollout.summary.${summary}`)} /></td>
                    <td>{t('home.nodesOf', { n: one.targets.filter((target) => target.state === 'done').length, of: one.targets.length })}</td>
                    <td><Ago at={one.created} /></td>
                  </tr>
                )
              })}
            </tbody>
          </table>
        )}
      </PlainList>
    </div>
  )
}
