// Package zato tests the Zato API and "signalbox import zato" on whole nodes. It has no code.
package zato
