package security

import (
	"context"
	"fmt"

	"signalbox.internal/odb"
)

const ntlmType = "ntlm"

func loadNTLM(_ context.Context, m *Manager, c *credential, spec *odb.SecuritySpec, _ *credential) (err error) {
	c.present, err = m.open(c, "/password", spec.Password)
	return err
}

// NTLM returns a function that looks up the current user name and password of a definition, or nil
// if its type is not ntlm. The function's errors contain no secret.
func (m *Manager) NTLM(name string) func() (user, password string, err error) {
	if c := m.table.Load().byName[name]; c == nil || c.kind.name != ntlmType {
		return nil
	}
	return func() (string, string, error) {
		c, err := m.presentable(name)
		if err != nil {
			return "", "", err
		}
		if c.kind.name != ntlmType {
			return "", "", fmt.Errorf("present credentials: security/%s no longer has type ntlm", name)
		}
		return c.identity.Name, c.present, nil
	}
}
