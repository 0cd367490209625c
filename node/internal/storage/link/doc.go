// Package link is the ODB as the parts of a node see it: a store that may be away,
// behind or full, and may move to another database while it is used.
//
// It offers [Link]. Whether the ODB can be had is found out in one place, [Link.Look],
// which a worker of the node calls every second. It does not know where an ODB has moved
// to, nor what to do with a configuration. It imports odb and what stores it.
package link
