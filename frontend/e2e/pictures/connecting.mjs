// The task pages that connect other systems, and that build and operate integrations.
import { builds } from './builds.mjs'
import { definitionForms } from './definitionforms.mjs'
import { devices } from './devices.mjs'
import { integrationPages } from './integrationpages.mjs'

export const connecting = { ...devices, ...definitionForms, ...builds, ...integrationPages }
