// Package topics implements durable topics on the queues of the ODB.
//
// A [Manager] stores published messages and the requests of asynchronous HTTP channels, and is
// the source from which package consumer receives them. It calls no services: retries, order by
// key and dead letters belong to the consumer. DESIGN.md explains the guarantees.
package topics
