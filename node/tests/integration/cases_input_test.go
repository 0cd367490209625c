package integration_test

import (
	"bufio"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"mime"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"signalbox.internal/build/testkit"
	"signalbox.internal/node/internal/connector/mail/mailtest"
	"signalbox.internal/node/internal/integration/model"
	"signalbox.internal/node/tests/kittest"
	"signalbox.internal/node/wire"
	"signalbox.internal/node/wire/jobapi"
)

// caseSender has what is needed to reach the integration's source.
type caseSender struct {
	source  model.Source
	channel settings // with the generated settings; nil for a job
	address string   // of a TCP channel
	mailbox mailtest.Mailbox
	inputs  int
}

// senderWaits reports whether a channel responds only after the run.
func senderWaits(channel settings) bool {
	return slices.Contains([]any{nil, "http", "tcp"}, channel["transport"]) && channel["async"] != true
}

// perform delivers a run's input or takes its action, and waits for the outcome.
func (c *caseSite) perform(run caseRun) caseOutcome {
	if run.Action != "" {
		return c.act(run)
	}
	if c.sender.channel == nil {
		return c.startJob(run)
	}
	if run.Input == nil { // the channel polls, as for SQL
		return c.awaitMessage(run)
	}
	c.sender.inputs++
	in, content := *run.Input, c.render(*run.Input)
	if in.Name == "" && in.File != "" {
		in.Name = filepath.Base(in.File)
	}
	in.Name = cmp.Or(in.Name, fmt.Sprintf("input-%d.%s", c.sender.inputs, cmp.Or(c.sender.source.Format, "json")))
	var response string
	switch transport := c.sender.channel["transport"]; transport {
	case "file":
		return c.dropFile(run, in.Name, content)
	case "imap":
		c.must(c.sender.mailbox.Append("INBOX", []byte(mailOf(in, content))))
	case "tcp":
		response = c.sendMLLP(content)
	case "http", nil:
		response = c.sendHTTP(in, content)
	default:
		c.t.Fatalf("%s: the runner cannot send input to the transport %s", c.step, transport)
	}
	if senderWaits(c.sender.channel) {
		return c.outcomeOfCall(response)
	}
	outcome := c.awaitMessage(run)
	outcome.response = response
	return outcome
}

func (c *caseSite) startJob(run caseRun) caseOutcome {
	var payload json.RawMessage
	if run.Input != nil {
		payload = json.RawMessage(c.render(*run.Input))
		if cmp.Or(c.sender.source.Format, "json") != "json" {
			payload = json.RawMessage(kittest.JSON(c.t, string(payload)))
		}
	}
	started, err := c.API.Call(c.t.Context(), jobapi.RunJobOp, wire.WithNameAndBody(c.name, jobapi.RunJob{Payload: payload}))
	c.must(err)
	return c.awaitJob(run, func(r jobapi.Run) bool { return r.ID == started.ID })
}

func (c *caseSite) dropFile(run caseRun, name, content string) caseOutcome {
	path := filepath.Join(c.in, name)
	c.must(os.MkdirAll(filepath.Dir(path), 0o700))
	c.drop(name, content)
	outcome := c.awaitMessage(run)
	if outcome.state != stateWaiting { // the next run may use the same name
		testkit.Eventually(c.t, name+" leaves the inbox", func() bool {
			_, err := os.Stat(path)
			return os.IsNotExist(err)
		})
	}
	return outcome
}

// mailOf returns a mail with the input as its attachment, unless the input is a mail.
func mailOf(in caseContent, content string) string {
	if strings.HasSuffix(in.Name, ".eml") {
		return strings.NewReplacer("\r\n", "\r\n", "\n", "\r\n").Replace(content)
	}
	header := http.Header{
		"From":                      {"ada@example.org"},
		"Content-Type":              {"application/octet-stream"},
		"Content-Disposition":       {mime.FormatMediaType("attachment", map[string]string{"filename": in.Name})},
		"Content-Transfer-Encoding": {"base64"},
	}
	for name, value := range in.Headers {
		header.Set(name, value)
	}
	var mail strings.Builder
	_ = header.Write(&mail) // a Builder cannot fail
	for line := range slices.Chunk([]byte(content), 57) {
		mail.WriteString("\r\n" + base64.StdEncoding.EncodeToString(line))
	}
	return mail.String() + "\r\n"
}

func (c *caseSite) sendMLLP(message string) string {
	var conn net.Conn
	testkit.Succeeds(c.t, func() (err error) {
		conn, err = new(net.Dialer).DialContext(c.t.Context(), "tcp", c.sender.address)
		return err
	})
	defer conn.Close()
	c.must(conn.SetDeadline(time.Now().Add(testkit.Patience)))
	c.must(writeFrame(conn, message))
	response, err := readFrame(bufio.NewReader(conn))
	c.must(err)
	return response
}

func (c *caseSite) sendHTTP(in caseContent, body string) string {
	types := map[string]string{
		"": "application/json", "json": "application/json", "xml": "application/xml", "csv": "text/csv", "form": "application/x-www-form-urlencoded",
	}
	headers := []string{"Content-Type", cmp.Or(types[c.sender.source.Format], "application/octet-stream")}
	for name, value := range in.Headers {
		headers = append(headers, name, value)
	}
	path, _, _ := strings.Cut(fmt.Sprint(c.sender.channel["path"]), "/{") // the input's path has the parameters
	response := c.Do(fmt.Sprint(c.sender.channel["method"]), path+in.Path, body, headers...)
	return fmt.Sprint(response.Status, " ", response.Body)
}
