package zato

import (
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// A file channel watches the folder of its connection. So each directory that Zato watches becomes
// a channel and a connection, which is a copy of the server's.

// maxFileInMemory limits the files of Zato services, which receive the whole content.
const maxFileInMemory = "100MiB"

// watching returns a channel with a connection to a directory. server is nil for a local one.
func (o *object) watching(server *object, directory any) []*object {
	typ := objectType{family: familyConnectionOf + familyFileChannel, kind: "outgoing", word: "source"}
	typ.attrs = func() []attribute {
		if server == nil {
			return mapped("folder.root", "directory")
		}
		return append(server.typ.attrs(), mapped("sftp.folder, ftp.folder, smb.share, smb.folder", "directory")...)
	}
	typ.convert = func(c *converter, j *job) {
		switch directory := j.text("directory"); {
		case directory == "":
			j.leave("add it and import again", "it has no directory")
		case server == nil:
			j.localFolder(directory)
		default:
			server.typ.convert(c, j)
			if server.typ.family == familySMB {
				var share string
				share, directory = splitShare(directory)
				j.set("smb.share", share)
			}
			j.set(scalarText(j.spec["type"])+".folder", directory)
		}
	}
	o.connection = o.derive("connection", &typ)
	if server != nil {
		o.connection.server = server
		maps.Copy(o.connection.attrs, server.attrs)
		delete(o.connection.attrs, "schedules")
		delete(o.connection.attrs, "default_directory")
	}
	o.connection.attrs["name"], o.connection.attrs["directory"] = o.attrs["name"], directory
	return []*object{o.connection, o}
}

func (j *job) localFolder(directory string) {
	j.set("type", "folder")
	j.set("folder.root", path.Clean(directory))
	if path.IsAbs(directory) {
		j.note("directory", "add the directory to file_roots in node.toml on every node")
	} else {
		j.note("directory", "a relative directory is below the node's files directory")
	}
}

// withSchedules returns a 4.1 SFTP or SMB connection, and the channel and connection of each of its schedules.
func (o *object) withSchedules() []*object {
	all := []*object{o}
	list, ok := o.attrs["schedules"].([]any)
	if !ok {
		return all
	}
	delete(o.attrs, "schedules")
	for i, entry := range list {
		channel := o.derive("schedule", &objectType{family: familyFileChannel, kind: "channel", word: "file", attrs: fileScheduleAttributes, convert: (*converter).fileSchedule})
		attrs, _ := entry.(map[string]any)
		maps.Copy(channel.attrs, attrs)
		name := orElse(scalarText(attrs["name"]), strconv.Itoa(i+1))
		channel.attrs["name"], channel.attrs["schedule_name"], channel.attrs["conn_name"] = o.first("name")+"."+name, name, o.attrs["name"]
		if active, ok := truth(o.attrs["is_active"]); ok && !active {
			channel.attrs["is_active"] = false
		}
		all = append(all, channel.watching(o, attrs["directory"])...)
	}
	return all
}

func fileScheduleAttributes() []attribute {
	return slices.Concat(
		mapped("service", "service"), mapped("connection", "directory", "conn_name", "schedule_name"),
		mapped("file.pattern", "pattern"), mapped("file.every", "run_every", "run_unit"),
		mapped("file.settle, file.done_file", "ready_how", "stability_delay", "marker_suffix"),
		mapped("file.after", "on_success", "move_directory"), formed(isSeconds, mapped("expect_every", "arrival_window")),
		harmless("files are always claimed, and polling starts immediately", "should_claim", "start_date", "job_id"),
	)
}

func (c *converter) fileSchedule(j *job) {
	c.fileChannel(j, []string{orElse(j.text("pattern"), "*")},
		"input=item", "name="+j.text("schedule_name"), "connection="+j.text("conn_name"), "directory="+j.text("directory"))
	j.pollInterval("file.every", "run_every", "run_unit")
	switch j.text("ready_how") {
	case "marker":
		j.set("file.done_file", "{name}"+orElse(j.text("marker_suffix"), ".done"))
		j.set("file.settle", "0s")
	case "", "stability":
		delay, _ := seconds(orElse(j.text("stability_delay"), "2"))
		j.set("file.settle", orElse(delay, "0s"))
	default:
		j.leave("set it to stability or marker and import again", "ready_how is unknown")
	}
	switch j.text("on_success") {
	case "delete":
		j.set("file.after", "delete")
	case "", "move":
		j.note("move_directory", movedFiles)
	default:
		j.leave("set it to move or delete and import again", "on_success is unknown")
	}
	j.timeout("expect_every", "arrival_window")
}

const movedFiles = "processed files move to done/DAY in the watched directory"

// fileChannel sets what the channels of all versions share.
func (c *converter) fileChannel(j *job, patterns []string, delivery ...string) {
	c.source(j, "file")
	j.set("file.pattern", strings.ReplaceAll(strings.Join(patterns, ","), "[!", "[^"))
	if c.deliverAsZato(j, delivery...) {
		j.set("file.max_size", maxFileInMemory)
	} else {
		j.note("service", "the service receives the file's content, parsed according to its extension")
	}
	j.note("", "patterns ignore case, and a file that fails is retried up to 5 times and then waits to be resent")
}

// perDirectory returns the channels and connections of a 3.2 file transfer channel.
func (o *object) perDirectory(objects []*object) (all []*object) {
	var server *object
	kind := strings.ToLower(o.first("source_type"))
	if wanted, remote := map[string]family{"ftp": familyFTP, "sftp": familySFTP}[kind]; remote {
		name, id := o.first(kind+"_source_name"), o.first(kind+"_source_id")
		i := slices.IndexFunc(objects, func(other *object) bool {
			return other.typ.family == wanted && (name != "" && other.first("name") == name || name == "" && id != "" && other.first("id") == id)
		})
		if i < 0 {
			return []*object{o}
		}
		server = objects[i]
	} else if kind != "" && !strings.HasPrefix(kind, "local") {
		return []*object{o}
	}
	directories := slices.Concat(texts(o.attrs["pickup_from_list"]), texts(o.attrs["pickup_from"]))
	if len(directories) == 0 || isTrue(o.attrs["is_hot_deploy"]) {
		return []*object{o}
	}
	for i, directory := range directories {
		channel := o.derive(o.sub, o.typ)
		maps.Copy(channel.attrs, o.attrs)
		channel.attrs["channel_name"] = o.attrs["name"]
		if i > 0 {
			channel.attrs["name"] = o.first("name") + "." + strconv.Itoa(i+1)
		}
		all = append(all, channel.watching(server, directory)...)
	}
	return all
}

func fileTransferAttributes() []attribute {
	return slices.Concat(
		formed(isTexts, mapped("service", "service_list", "service_list_json")),
		formed(isTexts, mapped("connection", "source_type", "pickup_from_list", "pickup_from")),
		harmless("selects the connection that is copied", "ftp_source_name", "ftp_source_id", "sftp_source_name", "sftp_source_id"),
		formed(isTexts, mapped("file.pattern", "file_patterns")),
		mapped("file.after", "move_processed_to", "should_delete_after_pickup"),
		mapped("zato", "channel_name", "should_read_on_pickup", "data_encoding", "should_parse_on_pickup", "parse_with"),
		barred(isTrue, "it deploys code; use signalbox deploy or a node's deploy folder", "is_hot_deploy"),
		noted(hasItems, "files go only to the service, which can forward them", "topic_list", "topic_list_json", "outconn_rest_list", "outconn_rest_list_json"),
		noted(isTrue, "subdirectories are not watched", "is_recursive"),
		noted(isSet, "the directory is polled every 5s; set file.every", "scheduler_job_id"),
		harmless("patterns ignore case, and a file is passed as a whole", "is_case_sensitive", "is_line_by_line", "binary_file_patterns", "should_deploy_in_place"),
		genericAttributes(),
	)
}

// listed reads a list that may be written as JSON text.
func listed(v any) (items []string) {
	if json.Unmarshal([]byte(scalarText(v)), &items) == nil {
		return items
	}
	return texts(v)
}

func hasItems(v any) bool { return len(listed(v)) > 0 }

// parsers maps parse_with to the parsers of delivery.py.
var parsers = map[string]string{
	"py:json.loads": "json", "py:rapidjson.loads": "json", "py:ujson.loads": "json", "py:simplejson.loads": "json", "py:csv.reader": "csv",
	"py:lxml.etree.fromstring": "lxml.etree", "py:lxml.objectify.fromstring": "lxml.objectify",
}

func (c *converter) fileTransfer(j *job) {
	services := slices.Compact(slices.Sorted(slices.Values(slices.Concat(listed(j.o.attrs["service_list"]), listed(j.o.attrs["service_list_json"])))))
	if j.o.connection == nil {
		j.leave("set pickup_from_list and source_type; for ftp or sftp, also add the connection and its name in ftp_source_name or sftp_source_name",
			"its directory or its connection is not in the files")
		return
	}
	if len(services) != 1 {
		j.leave("list one service, which can call the others, and import again", "it has %d services, but a channel calls one", len(services))
		return
	}
	j.o.attrs["service"] = services[0]
	delivery := []string{"input=event", "name=" + j.text("channel_name"), "directory=" + j.o.connection.first("directory")}
	if isTrue(j.o.attrs["should_read_on_pickup"]) {
		delivery = append(delivery, "encoding="+orElse(j.text("data_encoding"), "utf-8"))
		if name := j.text("parse_with"); name != "" && isTrue(j.o.attrs["should_parse_on_pickup"]) {
			if parsers[name] == "" {
				j.leave("parse raw_data in the service, remove parse_with and import again", "its parser %s is not supported", shownName(name))
			}
			delivery = append(delivery, "parser="+parsers[name])
		}
	} else {
		j.note("should_read_on_pickup", "not set, but the file is not at full_path while the service runs; set it, and use raw_data")
	}
	patterns := texts(j.o.attrs["file_patterns"])
	if len(patterns) == 0 {
		patterns = []string{"*"}
	}
	c.fileChannel(j, patterns, delivery...)
	switch {
	case j.text("move_processed_to") != "":
		j.note("move_processed_to", movedFiles)
	case isTrue(j.o.attrs["should_delete_after_pickup"]):
		j.set("file.after", "delete")
	default:
		j.set("file.after", "keep")
		j.note("should_delete_after_pickup", "files stay in the directory, and those that are already there are delivered once more")
	}
}
