package app

// PickFiles asks the user for files to open.
type PickFiles struct {
	Title    string   `json:"title,omitempty"`
	Accept   []string `json:"accept,omitempty" jsonschema:"file extensions such as .yaml; empty accepts any file"`
	Multiple bool     `json:"multiple,omitempty"`
	Folder   bool     `json:"folder,omitempty" jsonschema:"select a folder and all its contents instead of files"`
}

// Picked is what the user picked or dropped; nothing when he thought better of it.
type Picked struct {
	Items   []PickedFile  `json:"items"`
	Skipped []SkippedFile `json:"skipped,omitempty" jsonschema:"skipped files and the reasons"`
	Root    string        `json:"root,omitempty" jsonschema:"folder name, if exactly one folder was selected"`
}

// PickedFile is a file that the user picked or dropped. Its content can be read for an
// hour at /api/shell/files/{id}, and only what the user gave can be read so.
type PickedFile struct {
	ID   string `json:"id"`
	Name string `json:"name" jsonschema:"file name without its directory"`
	Path string `json:"path" jsonschema:"slash-separated path relative to the selected folder, or the name of a directly selected file"`
	Size int64  `json:"size"`
}

// SkippedFile is a file that was left out.
type SkippedFile struct {
	Path string `json:"path"`
	Why  string `json:"why"`
}

// SaveFile asks the user where to save a file.
type SaveFile struct {
	Name  string `json:"name" jsonschema:"suggested file name, without a directory"`
	Title string `json:"title,omitempty"`
}

// Saving is a file that is being saved: its bytes are sent to /api/shell/saves/{id}.
type Saving struct {
	ID string `json:"id"`
}

// Download asks the user where to save, and saves the answer of a request there. The
// bytes never come to the page.
type Download struct {
	Name    string  `json:"name" jsonschema:"suggested file name, without a directory"`
	Title   string  `json:"title,omitempty"`
	Request Request `json:"request"`
}

// Request is a request below /api/clusters.
type Request struct {
	Method string `json:"method,omitempty" jsonschema:"GET (default) or POST"`
	Path   string `json:"path" jsonschema:"must start with /api/clusters/"`
	Body   string `json:"body,omitempty" jsonschema:"JSON"`
}

// Saved says where a file was saved.
type Saved struct {
	Path string `json:"path"`
	Size int64  `json:"size"`
}

// ShellEvent is something that the window tells its page, once.
type ShellEvent struct {
	Type    ShellEventType `json:"type"`
	Command string         `json:"command,omitempty" jsonschema:"menu command"`
	Link    string         `json:"link,omitempty" jsonschema:"a signalbox:// link that was opened"`
	Cluster string         `json:"cluster,omitempty" jsonschema:"ID of the cluster whose notification was clicked"`
	Dropped *Picked        `json:"dropped,omitempty"`
}

// ShellEventType says what a window tells.
type ShellEventType string

// The types of events of a window.
const (
	ShellCommand ShellEventType = "command" // an item of the menu was chosen
	ShellLink    ShellEventType = "link"    // a link was opened
	ShellCluster ShellEventType = "cluster" // a notification was clicked
	ShellDrop    ShellEventType = "drop"    // files were dropped
	ShellClose   ShellEventType = "close"   // the user wants to close the window, which would lose input
)

// GPUPolicy says whether the page is drawn with the graphics processor.
type GPUPolicy string

// The policies. Without a graphics processor of its own a machine is fastest with never.
const (
	GPUNever    GPUPolicy = "never"
	GPUOnDemand GPUPolicy = "on-demand"
	GPUAlways   GPUPolicy = "always"
)

// WindowSettings is what the user sets of the window.
type WindowSettings struct {
	Notifications bool      `json:"notifications" jsonschema:"notify when a cluster goes down, an alert fires, or either recovers"`
	GPU           GPUPolicy `json:"gpu" jsonschema:"takes effect after a restart"`
}

// ShellPage says how the page is, so that the window around it is the same, at the next
// start from its first moment on.
type ShellPage struct {
	Language string            `json:"language"`
	Dark     bool              `json:"dark"`
	Texts    map[string]string `json:"texts" jsonschema:"menu and notification texts in the page's language"`
}

// Browse opens an address in the system's browser.
type Browse struct {
	URL string `json:"url" jsonschema:"https:// or http://"`
}

// CopyText puts a text on the clipboard, which a page in a window may not reach.
type CopyText struct {
	Text string `json:"text"`
}

// PageFault is a mistake of the page, for a report that stays on this machine.
type PageFault struct {
	Name  string `json:"name" jsonschema:"error name, such as TypeError; never the message, which may contain user data"`
	Stack string `json:"stack" jsonschema:"function names, files and line numbers"`
}
