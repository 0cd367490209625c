package odb

import (
	"slices"
	"strings"

	"signalbox.internal/odb/protocol"
)

// suitableTypes reads the tag `types`, which lists the types of definition that a form offers for a
// reference. The result is keyed by the referring spec's own type, and * stands for the others.
//
// Rules are separated by semicolons, and may start with the own types for which they hold, as in
// "basic,oauth2;smtp,imap:oauth2". The tag @files stands for the connections that store files, and
// @transport for those from which each transport reads.
func suitableTypes(tag string) map[string][]string {
	switch tag {
	case "":
		return nil
	case "@files":
		return map[string][]string{"*": connectionTypes()["file"]}
	case "@transport":
		return connectionTypes()
	}
	suitable := map[string][]string{}
	for rule := range strings.SplitSeq(tag, ";") {
		owners, types, conditional := strings.Cut(rule, ":")
		if !conditional {
			owners, types = "*", rule
		}
		for owner := range strings.SplitSeq(owners, ",") {
			suitable[owner] = strings.Split(types, ",")
		}
	}
	return suitable
}

// connectionTypes returns the types of outgoing connections by the transport of their channels.
func connectionTypes() map[string][]string {
	types := map[string][]string{"file": {"sftp", "folder", "ftp", "s3"}}
	for _, name := range []string{"amqp", "mqtt", "kafka", "sql", "imap", "websocket"} {
		types[name] = []string{name}
	}
	for _, p := range protocol.Declared() {
		if p.Transport != "" && !p.Listens {
			types[p.Transport] = append(types[p.Transport], p.Type)
		}
	}
	return types
}

// hideBodyFormats hides a channel's format settings in the form of a transport that delivers readings.
func hideBodyFormats(fields []Field, transport string) {
	for i := range fields {
		f := &fields[i]
		switch {
		case !slices.Contains([]string{"body", "xml", "csv"}, f.Name):
		case f.show == "":
			f.show = "transport!=" + transport
		default:
			f.show += "," + transport
		}
	}
}
