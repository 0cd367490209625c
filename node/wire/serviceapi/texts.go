package serviceapi

// TextPackagesDeployed starts the detail of a deployment's audit entry. Stored entries have no code that could
// replace it, so it must not change.
const TextPackagesDeployed = "packages deployed"
