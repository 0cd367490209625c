// Package health tests the health model on complete nodes, through the admin API.
package health
