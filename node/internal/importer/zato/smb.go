package zato

import (
	"strings"

	"signalbox.internal/odb/shellword"
)

// unknownShare is the share of a connection until an administrator sets it. Zato has the share in each path.
const unknownShare = "share-not-set"

func (c *converter) smb(j *job) {
	c.fileServer(j, "smb")
	c.login(j)
	c.retain(j, "smb")
	if settings, _ := j.spec["smb"].(map[string]any); settings["share"] != nil && settings["share"] != unknownShare || j.text("directory") != "" {
		return
	}
	j.set("smb.share", unknownShare)
	for _, other := range c.jobs {
		if share, _ := splitShare(other.text("directory")); other.o.server == j.o && share != "" {
			j.set("smb.share", share)
			j.note("host", "services can use the share %s of its first schedule; to use another, set smb.share", shownName(share))
			return
		}
	}
	j.note("host", "a connection has one share, so set the one that the services use: signalbox set outgoing %s smb.share=SHARE", shellword.Quote(j.as))
}

// splitShare splits a path such as share/orders/in.
func splitShare(path string) (share, folder string) {
	share, folder, _ = strings.Cut(strings.Trim(strings.ReplaceAll(path, `\`, "/"), "/"), "/")
	return share, folder
}
