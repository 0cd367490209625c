// Package level keeps a cluster from using what is new in this release until the upgrade is complete.
//
// Each node and witness records the level of its release in the ODB with [Announce]. The upgrade is complete
// when all of them have recorded this one. Until then, a [Gate] rejects the kinds, fields and values of
// definitions that the previous release lacks. Everything else that is new asks [Gate.RequireUpgraded].
//
// Only the previous release may run beside this one: see [CheckNode] and [CheckWitness].
package level
