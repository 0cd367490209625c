// Package flowmap builds the graph of a cluster's message flows from definitions, code and traffic.
//
// A [Counter] counts the calls on each edge of one node, in memory. A [Map] adds up the counters of
// all nodes and joins them with the configuration. The package stores nothing and does not judge health.
package flowmap
