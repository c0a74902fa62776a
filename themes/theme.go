package themes

import "image/color"

// Role is what a piece of the screen means, never what it looks like.
type Role uint8

// The roles.
const (
	Text        Role = iota
	Dim              // secondary or stale
	Accent           // highlighted names and numbers
	Title            // section titles and column headings
	Key              // keys in the footer and in help
	OK               // healthy
	Notice           // worth knowing
	Warn             // a problem that does not threaten service
	Crit             // a problem that threatens service
	Border           // boxes and rules
	Graph            // sparklines and graphs
	Bar              // the header line
	BarStrong        // the cluster's name in it
	BarDim           // secondary text in it
	Production       // the header line over a production cluster
	Alarm            // the verdict when critical
	Alert            // the verdict when a warning
	Selection        // the row under the cursor
	Keyword          // SQL keywords
	Literal          // SQL strings and numbers
	Comment          // SQL comments
	GraphWrites      // graphs of writes; like Graph if a file omits it, as are the next two
	GraphLoad        // graphs of threads and of a host's resources
	GraphQueue       // graphs of what waits or conflicts
	roles
)

var roleNames = [roles]string{
	Text: "text", Dim: "dim", Accent: "accent", Title: "title", Key: "key", OK: "ok", Notice: "notice",
	Warn: "warn", Crit: "crit", Border: "border", Graph: "graph", Bar: "bar", BarStrong: "bar_strong",
	BarDim: "bar_dim", Production: "production", Alarm: "alarm", Alert: "alert", Selection: "selection",
	Keyword: "keyword", Literal: "literal", Comment: "comment",
	GraphWrites: "graph_writes", GraphLoad: "graph_load", GraphQueue: "graph_queue",
}

// String returns the role's key in a theme file.
func (r Role) String() string { return roleNames[r] }

// Style is the appearance of a role. A nil colour is the terminal's default.
type Style struct {
	Foreground, Background        color.Color
	Bold, Dim, Underline, Reverse bool
}

// Theme assigns a style to every role.
type Theme struct {
	Name string
	// Light is true when the theme is made for a light background.
	Light   bool
	styles  [roles]Style
	builtIn bool
}
