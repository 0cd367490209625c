package base

// ResolvedByPurge is the resolution of a message that was deleted with its channel's backlog between two attempts.
const ResolvedByPurge = "purged"
