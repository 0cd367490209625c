import { about } from './de/about'
import { access } from './de/access'
import { accounts } from './de/accounts'
import { alerts } from './de/alerts'
import { apply } from './de/apply'
import { audit } from './de/audit'
import { backup } from './de/backup'
import { backupSchedules } from './de/backupSchedules'
import { balancer } from './de/balancer'
import { businessKeys } from './de/businessKeys'
import { causes } from './de/causes'
import { certificates } from './de/certificates'
import { checks } from './de/checks'
import { changes } from './de/changes'
import { chart } from './de/chart'
import { clusters } from './de/clusters'
import { common } from './de/common'
import { consequences } from './de/consequences'
import { compare } from './de/compare'
import { definitions } from './de/definitions'
import { devices } from './de/devices'
import { diagnostics } from './de/diagnostics'
import { drafts } from './de/drafts'
import { undo } from './de/undo'
import { drift } from './de/drift'
import { exporting } from './de/export'
import { failures } from './de/failures'
import { faults } from './de/faults'
import { flow } from './de/flow'
import { frame } from './de/frame'
import { guide } from './de/guide'
import { builder } from './de/builder'
import { builderBatches } from './de/builderBatches'
import { builderCodes } from './de/builderCodes'
import { builderDocuments } from './de/builderDocuments'
import { builderFunctions } from './de/builderFunctions'
import { health } from './de/health'
import { history } from './de/history'
import { integrations } from './de/integrations'
import { jobs } from './de/jobs'
import { keys } from './de/keys'
import { logs } from './de/logs'
import { mailbox } from './de/mailbox'
import { mcp } from './de/mcp'
import { manual } from './de/manual'
import { lists } from './de/lists'
import { lookups } from './de/lookups'
import { memory } from './de/memory'
import { messages } from './de/messages'
import { navigation } from './de/navigation'
import { nodes } from './de/nodes'
import { objects } from './de/objects'
import { odb } from './de/odb'
import { outcomes } from './de/outcomes'
import { overview } from './de/overview'
import { position } from './de/position'
import { packages } from './de/packages'
import { parts } from './de/parts'
import { policy } from './de/policy'
import { preferences } from './de/preferences'
import { queues } from './de/queues'
import { rehearsal } from './de/rehearsal'
import { resume } from './de/resume'
import { secondFactor } from './de/secondFactor'
import { rollouts } from './de/rollouts'
import { services } from './de/services'
import { local } from './de/local'
import { setup } from './de/setup'
import { signin } from './de/signin'
import { soap } from './de/soap'
import { sso } from './de/sso'
import { state } from './de/state'
import { statistics } from './de/statistics'
import { todo } from './de/todo'
import { tryout } from './de/tryout'
import { upgrade } from './de/upgrade'
import { variables } from './de/variables'
import { window } from './de/window'
import { statement } from './de/statement'
import { workflows } from './de/workflows'

// German. The types demand every key of English and no other.
export const de = {
  ...about,
  ...access,
  ...accounts,
  ...alerts,
  ...apply,
  ...audit,
  ...backup,
  ...backupSchedules,
  ...balancer,
  ...businessKeys,
  ...causes,
  ...certificates,
  ...checks,
  ...changes,
  ...chart,
  ...clusters,
  ...common,
  ...consequences,
  ...compare,
  ...definitions,
  ...devices,
  ...diagnostics,
  ...drafts,
  ...undo,
  ...drift,
  ...exporting,
  ...failures,
  ...faults,
  ...flow,
  ...frame,
  ...guide,
  ...builder,
  ...builderBatches,
  ...builderCodes,
  ...builderDocuments,
  ...builderFunctions,
  ...health,
  ...history,
  ...integrations,
  ...jobs,
  ...keys,
  ...logs,
  ...mailbox,
  ...mcp,
  ...manual,
  ...lists,
  ...lookups,
  ...memory,
  ...messages,
  ...navigation,
  ...nodes,
  ...objects,
  ...odb,
  ...outcomes,
  ...overview,
  ...position,
  ...packages,
  ...parts,
  ...policy,
  ...preferences,
  ...queues,
  ...rehearsal,
  ...resume,
  ...secondFactor,
  ...rollouts,
  ...services,
  ...local,
  ...setup,
  ...signin,
  ...soap,
  ...sso,
  ...state,
  ...statistics,
  ...todo,
  ...tryout,
  ...upgrade,
  ...variables,
  ...window,
  ...statement,
  ...workflows,
}
