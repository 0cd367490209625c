import { about } from './en/about'
import { access } from './en/access'
import { accounts } from './en/accounts'
import { alerts } from './en/alerts'
import { apply } from './en/apply'
import { audit } from './en/audit'
import { backup } from './en/backup'
import { backupSchedules } from './en/backupSchedules'
import { balancer } from './en/balancer'
import { businessKeys } from './en/businessKeys'
import { causes } from './en/causes'
import { certificates } from './en/certificates'
import { checks } from './en/checks'
import { changes } from './en/changes'
import { chart } from './en/chart'
import { clusters } from './en/clusters'
import { common } from './en/common'
import { consequences } from './en/consequences'
import { compare } from './en/compare'
import { definitions } from './en/definitions'
import { devices } from './en/devices'
import { diagnostics } from './en/diagnostics'
import { drafts } from './en/drafts'
import { undo } from './en/undo'
import { drift } from './en/drift'
import { exporting } from './en/export'
import { failures } from './en/failures'
import { faults } from './en/faults'
import { flow } from './en/flow'
import { frame } from './en/frame'
import { guide } from './en/guide'
import { builder } from './en/builder'
import { builderBatches } from './en/builderBatches'
import { builderCodes } from './en/builderCodes'
import { builderDocuments } from './en/builderDocuments'
import { builderFunctions } from './en/builderFunctions'
import { health } from './en/health'
import { history } from './en/history'
import { integrations } from './en/integrations'
import { jobs } from './en/jobs'
import { keys } from './en/keys'
import { logs } from './en/logs'
import { mailbox } from './en/mailbox'
import { mcp } from './en/mcp'
import { manual } from './en/manual'
import { lists } from './en/lists'
import { lookups } from './en/lookups'
import { memory } from './en/memory'
import { messages } from './en/messages'
import { navigation } from './en/navigation'
import { nodes } from './en/nodes'
import { objects } from './en/objects'
import { odb } from './en/odb'
import { outcomes } from './en/outcomes'
import { overview } from './en/overview'
import { position } from './en/position'
import { packages } from './en/packages'
import { parts } from './en/parts'
import { policy } from './en/policy'
import { preferences } from './en/preferences'
import { queues } from './en/queues'
import { rehearsal } from './en/rehearsal'
import { resume } from './en/resume'
import { secondFactor } from './en/secondFactor'
import { rollouts } from './en/rollouts'
import { services } from './en/services'
import { local } from './en/local'
import { setup } from './en/setup'
import { signin } from './en/signin'
import { soap } from './en/soap'
import { sso } from './en/sso'
import { state } from './en/state'
import { statistics } from './en/statistics'
import { todo } from './en/todo'
import { tryout } from './en/tryout'
import { upgrade } from './en/upgrade'
import { variables } from './en/variables'
import { window } from './en/window'
import { statement } from './en/statement'
import { workflows } from './en/workflows'

// English, the reference, a file a screen. Keys in order; {names} are filled in,
// {n} also chooses the plural.
export const en = {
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
