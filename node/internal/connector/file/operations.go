package file

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"

	"signalbox.internal/node/internal/connector"
	"signalbox.internal/node/internal/platform/glob"
	"signalbox.internal/node/library/effect"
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
		opList:   connector.Do(opList, effect.Reads|effect.Rehearsable, "Lists the files and folders in a folder, sorted by name.", list),
		opStat:   connector.Do(opStat, effect.Reads|effect.Rehearsable, "Returns the size and modification time of a file, or null if it does not exist.", stat),
		opRead:   connector.Do(opRead, effect.Reads|effect.Rehearsable, "Reads all or part of a file.", read),
		opWrite:  connector.Do(opWrite, effect.Writes, "Writes a file atomically and creates missing parent folders.", write),
		opMove:   connector.Do(opMove, effect.Writes|effect.Idempotent, "Moves or renames a file.", move),
		opDelete: connector.Do(opDelete, effect.Writes|effect.Idempotent, "Deletes a file or an empty folder. Returns false if it did not exist.", remove),
	}
}

type listArgs struct {
	connector.On
	Path    string `json:"path" help:"Folder to list. Defaults to the connection's folder."`
	Pattern string `json:"pattern" help:"Case-insensitive name pattern: * matches any characters and ? matches one."`
}

func list(ctx context.Context, s System, _ *service.Call, a *listArgs) ([]Info, error) {
	folder, err := within(opList, a.Connection, a.Path)
	if err != nil {
		return nil, err
	}
	pattern, err := glob.Compile(DecodeName(a.Pattern))
	if err != nil {
		return nil, connector.WrongArgs(opList, a.Connection, fmt.Errorf("invalid pattern %q; expected a pattern such as *.csv", a.Pattern))
	}
	all, err := s.List(ctx, folder)
	if err != nil {
		return nil, failure(ctx, a.Connection, "list", folder, err)
	}
	all = slices.DeleteFunc(all, func(i Info) bool {
		return !pattern.Match(DecodeName(i.Name)) && a.Pattern != "" || IsUploading(s, i.Name)
	})
	if len(all) > mostListed {
		return nil, tooLarge(a.Connection, fmt.Sprintf("%s contains %d files; the limit for a listing is %d, so specify a pattern", folder, len(all), mostListed))
	}
	slices.SortFunc(all, byName)
	return append([]Info{}, all...), nil
}

type pathArgs struct {
	connector.On
	Path string `json:"path" help:"Path relative to the connection's folder." required:"true"`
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
		return nil, failure(ctx, a.Connection, "stat", name, err)
	}
	return &info, nil
}

type moveArgs struct {
	pathArgs
	To      string `json:"to" help:"New path, relative to the connection's folder. Missing folders are created." required:"true"`
	Replace bool   `json:"replace" help:"Overwrite an existing file. Otherwise, an existing file is an error."`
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
		return "", connector.WrongArgs(op, connection, fmt.Errorf("%q is not a path inside the connection's folder", given))
	}
	return name, nil
}

// toFile checks a path that cannot be the connection's folder itself.
func toFile(op, connection, given string) (string, error) {
	name, err := within(op, connection, given)
	if err == nil && name == "." {
		err = connector.WrongArgs(op, connection, errors.New("a file path is required"))
	}
	return name, err
}

// Describe implements [connector.Described].
func (a *listArgs) Describe(connector.Link) string { return path.Join(a.Path, a.Pattern) }

// Describe implements [connector.Described].
func (a *pathArgs) Describe(connector.Link) string { return a.Path }

// Describe implements [connector.Described].
func (a *moveArgs) Describe(connector.Link) string { return a.Path + " → " + a.To }
