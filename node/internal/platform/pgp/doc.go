// Package pgp reads and writes OpenPGP messages of any size in bounded memory, and provides the
// pgp operations of services. It stores no keys and generates none. DESIGN.md explains its rules.
package pgp
