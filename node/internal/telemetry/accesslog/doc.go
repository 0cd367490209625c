// Package accesslog tells what became of requests: a record each in the node's log, as
// far as the balancer's definition asks for it, and those that went wrong in memory, for
// whoever looks later.
//
// It offers [Log], which a balancer tells of each request that ends. It chooses no
// destination: records go where the node's log goes. It imports lb and odb.
package accesslog
