package ledger

import (
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"io"
	"net/url"
	"regexp"

	"signalbox.internal/node/service"
	"signalbox.internal/odb"
)

// blobID matches the ID of a blob, which differs in each request.
var blobID = regexp.MustCompile(`"\$blob":"([^"]+)"`)

// isSynchronousRequest reports whether a call is, or resends, an HTTP request whose sender receives the result.
// An agent's tool calls have their own rules.
func isSynchronousRequest(c *service.Call) bool {
	isHTTP := c.Channel == odb.TransportHTTP && c.HTTP != nil && c.Identity.Channel != ""
	return isHTTP && !c.Nested() && c.Message == nil && c.Identity.Agent == service.Agent{}
}

// fingerprintOf returns a digest that identical requests share. Those with their own IDs are identical only
// if the IDs are equal too.
func fingerprintOf(c *service.Call) string {
	var ownID, security, user string
	if c.Identity.Repeatable {
		ownID = c.Identity.ID
	}
	if c.User != nil {
		security, user = c.User.Security, c.User.Name
	}
	input := c.Input
	if service.HasBlob(input) {
		input = blobID.ReplaceAllFunc(input, func(id []byte) []byte { return blobChecksum(c, id) })
	}
	sum := sha256.Sum256(input)
	return digest(c.Identity.Channel, ownID, security, user, c.HTTP.Method, c.HTTP.Path, url.Values(c.HTTP.Query).Encode(), string(sum[:]))
}

// blobChecksum replaces a match of [blobID] with a checksum of the content, if it can read that. Processors compute
// these two CRCs much faster than a hash, and a blob can have gigabytes.
func blobChecksum(c *service.Call, match []byte) []byte {
	content, err := c.Blobs.Open(service.Blob{ID: string(blobID.FindSubmatch(match)[1])})
	if err != nil {
		return match
	}
	first, second := crc32.NewIEEE(), crc32.New(crc32.MakeTable(crc32.Castagnoli))
	if _, err := io.Copy(io.MultiWriter(first, second), content); err != nil {
		return match
	}
	return fmt.Appendf(nil, "%08x%08x", first.Sum32(), second.Sum32())
}
