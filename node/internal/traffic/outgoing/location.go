package outgoing

import (
	"cmp"
	"fmt"
	"path"

	"signalbox.internal/odb"
)

// locator is implemented by a [connector.Link] whose definition alone does not show where its files are.
type locator interface {
	Location() string
}

// locationOf returns a path that is equal for the connections to one folder of a server, or "" for other types.
// Each user of SFTP or FTP can have another root.
func locationOf(spec *odb.OutgoingSpec) string {
	server := func(user string, defaultPort int) string {
		return fmt.Sprintf("%s:%s@%s:%d", spec.Type, user, spec.Host, cmp.Or(spec.Port, defaultPort))
	}
	switch spec.Type {
	case "sftp":
		return path.Join(server(spec.Username, 22), fromHome(spec.SFTP.Folder))
	case "ftp":
		return path.Join(server(spec.Username, 21), fromHome(spec.FTP.Folder))
	case "smb":
		return path.Join(server("", 445), sharedFolder(spec.Settings))
	case "s3":
		return path.Join(server("", 443), spec.S3.Bucket, spec.S3.Prefix)
	}
	return ""
}

func fromHome(folder string) string {
	if path.IsAbs(folder) {
		return folder
	}
	return "~/" + folder
}
