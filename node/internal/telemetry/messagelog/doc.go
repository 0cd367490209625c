// Package messagelog stores the messages that a node has processed, and queries those of the
// whole cluster.
//
// [Log] is a [trace.Sink] that writes selected exchanges to its own SQLite files, within a size
// limit. It derives each message's state from its attempts on all nodes. It calls no service and no
// source: package failures resends, corrects and discards messages.
package messagelog
