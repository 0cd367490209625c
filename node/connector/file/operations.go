package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"signalbox.internal/node/connector"
	"signalbox.internal/node/library/charset"
	"signalbox.internal/node/service"
)

// The names of the operations.
const (
	opList   = "file.list"
	opStat   = "file.stat"
	opRead   = "file.read"
	opWrite  = "file.write"
	opMove   = "file.move"
	opDelete = "file.delete"
)

const (
	mostListed = 10_000
	mostRead   = 8 << 20 // bytes: a service holds them several times
)

// Operations returns the operations of every connector whose links are a [System].
func Operations() map[string]connector.Operation {
	return map[string]connector.Operation{
		opList:   connector.Do(opList, "Lists the files and folders of a folder, by name.", list),
		opStat:   connector.Do(opStat, "Tells size and time of a file; null when there is none.", stat),
		opRead:   connector.Do(opRead, "Reads a file or a part of it.", read),
		opWrite:  connector.Do(opWrite, "Writes a file, whole or not at all, and the folders above it.", write),
		opMove:   connector.Do(opMove, "Gives a file another name or folder.", move),
		opDelete: connector.Do(opDelete, "Removes a file or an empty folder; false when there was none.", remove),
	}
}

type listArgs struct {
	connector.On
	Path    string `json:"path" help:"The folder; left out: that of the connection."`
	Pattern string `json:"pattern" help:"Which names: * stands for any characters, ? for one. Capital and small letters are the same."`
}

func list(ctx context.Context, s System, _ *service.Call, a *listArgs) ([]Info, error) {
	folder, err := within(opList, a.Connection, a.Path)
	if err != nil {
		return nil, err
	}
	if _, err := match(a.Pattern, ""); err != nil {
		return nil, connector.WrongArgs(opList, a.Connection, fmt.Errorf("pattern is %q; a pattern such as *.csv is needed", a.Pattern))
	}
	all, err := s.List(ctx, folder)
	if err != nil {
		return nil, failure(ctx, a.Connection, "list", folder, err)
	}
	all = slices.DeleteFunc(all, func(i Info) bool {
		fits, _ := match(a.Pattern, i.Name)
		return !fits && a.Pattern != "" || isHalf(i.Name)
	})
	if len(all) > mostListed {
		return nil, tooLarge(a.Connection, fmt.Sprintf("%s has %d files; at most %d are listed: name a pattern", folder, len(all), mostListed))
	}
	slices.SortFunc(all, byName)
	return append([]Info{}, all...), nil
}

// match reports whether a name fits a pattern of [path.Match], whatever its case.
func match(pattern, name string) (bool, error) {
	return path.Match(strings.ToLower(DecodeName(pattern)), strings.ToLower(DecodeName(name)))
}

type pathArgs struct {
	connector.On
	Path string `json:"path" help:"Below the connection's folder." required:"true"`
}

func stat(ctx context.Context, s System, _ *service.Call, a *pathArgs) (*Info, error) {
	name, err := toFile(opStat, a.Connection, a.Path)
	if err != nil {
		return nil, err
	}
	info, err := s.Stat(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, failure(ctx, a.Connection, "look at", name, err)
	}
	return &info, nil
}

type readArgs struct {
	pathArgs
	Offset  int64  `json:"offset" help:"Byte at which to begin."`
	Length  int64  `json:"length" help:"Most bytes to read; left out: to the end, which is an error beyond 8 MiB."`
	Charset string `json:"charset" help:"Character set of the text when it is not UTF-8, such as windows-1252."`
}

// content is what a file has in it.
type content struct {
	Text     *string   `json:"text,omitempty" help:"What was read, when it is text in the character set."`
	Base64   *[]byte   `json:"base64,omitempty" help:"What was read, when it is not."`
	Size     int64     `json:"size" help:"Of the whole file, in bytes."`
	Modified time.Time `json:"modified"`
}

func read(ctx context.Context, s System, _ *service.Call, a *readArgs) (out content, err error) {
	name, err := toFile(opRead, a.Connection, a.Path)
	if err != nil {
		return out, err
	}
	if a.Offset < 0 || a.Length < 0 || a.Length > mostRead {
		return out, connector.WrongArgs(opRead, a.Connection, fmt.Errorf("offset is %d and length %d; neither may be negative, and length at most %d", a.Offset, a.Length, mostRead))
	}
	info, err := s.Stat(ctx, name)
	if err != nil {
		return out, failure(ctx, a.Connection, "read", name, err)
	}
	length := a.Length
	if length == 0 {
		if length = info.Size - a.Offset; length > mostRead {
			return out, tooLarge(a.Connection, fmt.Sprintf("%s has %d bytes; read it in parts of at most %d, by offset and length", name, info.Size, mostRead))
		}
	}
	body, err := s.Read(ctx, name, a.Offset, max(length, 0))
	if err != nil {
		return out, failure(ctx, a.Connection, "read", name, err)
	}
	out = content{Size: info.Size, Modified: info.Modified}
	text, err := charset.UTF8(a.Charset, body)
	if err != nil && a.Charset != "" {
		return content{}, refused(a.Connection, "read", name, fmt.Errorf("it is not in %s: %w", a.Charset, err))
	}
	if err != nil || !utf8.Valid(text) {
		out.Base64 = &body
		return out, nil
	}
	plain := string(text)
	out.Text = &plain
	return out, nil
}

type moveArgs struct {
	pathArgs
	To      string `json:"to" help:"The new path, below the connection's folder; folders that are missing are made." required:"true"`
	Replace bool   `json:"replace" help:"Take the place of a file that has the name; else that is an error."`
}

func move(ctx context.Context, s System, _ *service.Call, a *moveArgs) (Info, error) {
	from, err := toFile(opMove, a.Connection, a.Path)
	if err != nil {
		return Info{}, err
	}
	to, err := toFile(opMove, a.Connection, a.To)
	if err != nil {
		return Info{}, err
	}
	info, err := s.Stat(ctx, from) // first: a consumer may remove the file as soon as it has moved
	if err != nil {
		return Info{}, failure(ctx, a.Connection, "move", from, err)
	}
	if err := place(ctx, s, from, to, a.Replace); err != nil {
		return Info{}, failure(ctx, a.Connection, "move "+from+" to", to, err)
	}
	info.Name, info.Path = path.Base(to), to
	return info, nil
}

func remove(ctx context.Context, s System, _ *service.Call, a *pathArgs) (bool, error) {
	name, err := toFile(opDelete, a.Connection, a.Path)
	if err != nil {
		return false, err
	}
	err = s.Remove(ctx, name)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, failure(ctx, a.Connection, "delete", name, err)
	}
	return true, nil
}

// within checks the path of a folder.
func within(op, connection, given string) (string, error) {
	name, ok := clean(given)
	if !ok {
		return "", connector.WrongArgs(op, connection, fmt.Errorf("%q is no path below the connection's folder", given))
	}
	return name, nil
}

// toFile checks a path that cannot be the connection's folder itself.
func toFile(op, connection, given string) (string, error) {
	name, err := within(op, connection, given)
	if err == nil && name == "." {
		err = connector.WrongArgs(op, connection, errors.New("the path of a file is missing"))
	}
	return name, err
}
