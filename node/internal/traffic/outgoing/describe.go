package outgoing

import (
	"context"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// description is the part of a connection's definition that services can read. It has no secrets.
type description struct {
	Type        string `json:"type"`
	Driver      string `json:"driver,omitempty"`
	URL         string `json:"url,omitempty"` // without its query
	ZatoForms   bool   `json:"zato_forms,omitempty"`
	KeepSlashes bool   `json:"keep_slashes,omitempty"`
	ContentType string `json:"content_type,omitempty"`
	Folder      string `json:"folder,omitempty"` // of an SFTP connection, or SHARE/FOLDER of an SMB connection
	Name        string `json:"name,omitempty"`   // if the arguments give an identifier instead

	Location string `json:"location,omitempty"` // identifies the folder of a file connection

	Security *credential `json:"security,omitempty"`

	Signature *signature `json:"signature,omitempty"` // of the SOAP operation that the arguments name
	Types     any        `json:"types,omitempty"`     // of that operation, or of the element or type that they name
}

// credential identifies the security definition that a connection presents.
type credential struct {
	Name   string   `json:"name"`
	Scopes []string `json:"scopes"`
}

// signature lists the input and output parameter names of a SOAP operation.
type signature struct {
	Input  []string `json:"input"`
	Output []string `json:"output"`
}

// signatureProvider is implemented by a [connector.Link] that knows the parameters of its remote operations.
type signatureProvider interface {
	Signature(operation string) (input, output []string, ok bool)
	Types(operation, element, name string) any
}

// describe returns the settings of a connection that services may read.
func describe(spec *odb.OutgoingSpec) description {
	d := description{Type: spec.Type, Driver: spec.Driver, Folder: spec.SFTP.Folder, ZatoForms: spec.ZatoForms, KeepSlashes: spec.KeepSlashes}
	d.URL, _, _ = strings.Cut(spec.URL, "?")
	d.Location = locationOf(spec)
	if spec.Type == "smb" {
		d.Folder = sharedFolder(spec.Settings)
	}
	for name, value := range spec.Headers {
		if strings.EqualFold(name, "Content-Type") {
			d.ContentType = value
		}
	}
	return d
}

// sharedFolder returns SHARE/FOLDER from the settings of an SMB connection, whose type is private to the connector.
func sharedFolder(settings any) string {
	var smb struct{ Share, Folder string }
	if raw, err := json.Marshal(settings); err != nil || json.Unmarshal(raw, &smb) != nil {
		return ""
	}
	return path.Join(smb.Share, smb.Folder)
}

// credentialOf returns nil if the connection presents no security definition.
func credentialOf(snap *odb.Snapshot, spec *odb.OutgoingSpec) *credential {
	security, ok := odb.Find[*odb.SecuritySpec](snap, "security", spec.Security)
	if !ok {
		return nil
	}
	return &credential{Name: spec.Security, Scopes: security.Scopes}
}

func identifierRune(r rune) rune {
	if unicode.IsLetter(r) || unicode.IsDigit(r) {
		return r
	}
	return '_'
}

// opDescribe returns the description of a connection, or null if it does not exist.
func (m *Manager) opDescribe(_ context.Context, _ *service.Call, args json.RawMessage) (any, error) {
	var on struct {
		connector.On
		Operation string `json:"operation"`
		Element   string `json:"element"`
		Type      string `json:"type"`
		// Identifier also finds the first HTTP connection whose name matches with _ for its punctuation and spaces.
		Identifier bool `json:"identifier"`
	}
	if err := service.DecodeArgs("outgoing.describe", args, &on); err != nil {
		return nil, err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	c := m.conns[on.Connection]
	if c == nil && on.Identifier {
		for _, name := range slices.Sorted(maps.Keys(m.conns)) {
			if d := m.conns[name].description; d.Type == "http" && strings.Map(identifierRune, name) == on.Connection {
				d.Name = name
				return d, nil
			}
		}
	}
	if c == nil {
		return nil, nil
	}
	d := c.description
	if link, ok := c.link.(locator); ok {
		d.Location = link.Location()
	}
	if link, ok := c.link.(signatureProvider); ok && on.Operation+on.Element+on.Type != "" {
		d.Types = link.Types(on.Operation, on.Element, on.Type)
		if input, output, ok := link.Signature(on.Operation); ok {
			d.Signature = &signature{input, output}
		}
	}
	return d, nil
}
