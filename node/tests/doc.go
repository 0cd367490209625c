// Package tests contains the tests of the core of a node and of clusters, in process and as
// processes. Its subfolders test the other subjects. Each of them links the whole node, which is
// slow, so add tests to an existing one. node/nodetest starts the nodes, and kittest has the shared helpers.
package tests
