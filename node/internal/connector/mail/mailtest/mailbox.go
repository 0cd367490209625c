package mailtest

import (
	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"signalbox.internal/build/testservers"
)

// Mailbox is the account of one user. Each method uses its own connection.
type Mailbox struct {
	Server *testservers.IMAPServer
	User   string
}

// Do runs commands as the user.
func (m Mailbox) Do(commands func(*imapclient.Client) error) error {
	c, err := imapclient.DialInsecure(m.Server.Address(), nil)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if err := c.Login(m.User, m.Server.Password).Wait(); err != nil {
		return err
	}
	return commands(c)
}

// Append stores messages in a folder.
func (m Mailbox) Append(folder string, messages ...[]byte) error {
	return m.Do(func(c *imapclient.Client) error {
		for _, raw := range messages {
			command := c.Append(folder, int64(len(raw)), nil)
			_, _ = command.Write(raw) // Wait reports any error
			_ = command.Close()
			if _, err := command.Wait(); err != nil {
				return err
			}
		}
		return nil
	})
}

// Count returns the number of messages in a folder that have all the flags.
func (m Mailbox) Count(folder string, flags ...imap.Flag) (n int, err error) {
	err = m.Do(func(c *imapclient.Client) error {
		if _, err := c.Select(folder, &imap.SelectOptions{ReadOnly: true}).Wait(); err != nil {
			return err
		}
		found, err := c.UIDSearch(&imap.SearchCriteria{Flag: flags}, nil).Wait()
		if err == nil {
			n = len(found.AllUIDs())
		}
		return err
	})
	return n, err
}
