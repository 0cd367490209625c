// Package base declares the admin API's types and constants that connectors, engines and platform
// packages produce, so that a change to node/api or node/wire does not recompile them.
package base
