// Package durable gives a node its queues, dead letters and cursors. It stores them in the
// current ODB and encrypts their contents with the cluster's key ring.
package durable
