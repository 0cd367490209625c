// Package protocol lists the protocols whose settings are declared outside package odb. It
// is the link between a connector's descriptor and the decoding of definitions, and is not
// part of the public API.
//
// The list is process-wide, like the kinds that it extends: every replica, snapshot and
// command in a process must decode a definition in the same way. It only grows.
package protocol

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"signalbox.internal/odb/message"
)

// Protocol is one type of outgoing connection.
type Protocol struct {
	Type      string
	Title     string
	Transport string   // of its channels: Type, "file", or empty if it has none
	Shared    []string // names of the shared settings of outgoing connections that apply
	Listens   bool     // whether its channels accept connections instead of using an outgoing one
	Readings  bool     // whether its channels have the readings settings
	StartTLS  bool     // whether tls.mode can be starttls

	Connection Settings
	Source     Settings // applies if Transport is Type
}

// Settings describes what a protocol adds to one kind of definition.
type Settings struct {
	Struct reflect.Type // has the tags of odb.Field; nil if there are no settings
	// Validate reports the errors in a complete spec. It can be nil.
	Validate func(spec any, report func(pointer string, fault *message.Notice))
}

var (
	mu       sync.RWMutex
	declared []Protocol
)

// Declare adds a protocol, unless one of its type is already declared.
func Declare(p Protocol) {
	mu.Lock()
	defer mu.Unlock()
	if i, found := search(declared, p.Type); !found {
		declared = slices.Insert(slices.Clone(declared), i, p)
	}
}

// Declared returns the protocols, sorted by type. The result is shared and must not be modified.
func Declared() []Protocol {
	mu.RLock()
	defer mu.RUnlock()
	return declared
}

// Find returns the protocol of a type.
func Find(typ string) (Protocol, bool) {
	all := Declared()
	if i, found := search(all, typ); found {
		return all[i], true
	}
	return Protocol{}, false
}

func search(all []Protocol, typ string) (int, bool) {
	return slices.BinarySearchFunc(all, typ, func(p Protocol, typ string) int { return strings.Compare(p.Type, typ) })
}
