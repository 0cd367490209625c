// Package reconcile makes the parts of a node follow the configuration in the ODB.
//
// It offers [Reconciler], which looks at the ODB every second and after each hint, and
// hands each new configuration to the managers in order. While the ODB is away the last
// configuration stays in force. It knows of no part more than [Manager], and imports odb.
package reconcile
