package draw

import "github.com/galeratop/galeratop/model"

// Glyphs is a set of drawing characters, each one cell wide.
type Glyphs struct {
	Ellipsis, Dot, Rule, Cut    string
	Box                         [6]string // corners ╭ ╮ ╰ ╯, then ─ and │
	Spark                       []string  // from empty to full
	gap                         string    // an unknown point of a sparkline
	State                       map[model.State]string
	Down, Stale, Connecting     string
	Arbitrator, Replica         string
	Sends, To                   string
	Level                       [4]string
	Ascending, Descending, More string
	Cursor, Top, Tee            string
	meterFull, meterEmpty       string
	meterHalf                   string
	// barEnd is the last cell of a selection bar. tmux drops trailing spaces from a capture, with their colour.
	barEnd string
	// sparkGap is the part of a line that stays empty above a sparkline, so that neighbouring rows do not merge.
	sparkGap float64
}

// Unicode is the default set.
var Unicode = &Glyphs{
	Ellipsis: "…", Dot: "·", Rule: "─", Cut: "╱",
	Box:   [6]string{"╭", "╮", "╰", "╯", "─", "│"},
	Spark: []string{"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"},
	gap:   " ",
	State: map[model.State]string{
		model.StateUnknown: "?", model.StateInitialized: "○", model.StateJoining: "◔", model.StateDonor: "◆",
		model.StateJoined: "◑", model.StateSynced: "●", model.StateInconsistent: "✗",
	},
	Down: "✗", Stale: "◌", Connecting: "◌", Arbitrator: "◇", Replica: "◈", Sends: "◀", To: "▶",
	Level:     [4]string{"●", "■", "▲", "✗"},
	Ascending: "▲", Descending: "▼", More: "▼", Cursor: "▏", Top: "╴", Tee: "├",
	meterFull: "━", meterHalf: "╸", meterEmpty: "·", barEnd: "\u00a0", sparkGap: 0.25,
}

// ASCII is the set for terminals and fonts without Unicode.
var ASCII = &Glyphs{
	Ellipsis: "~", Dot: "-", Rule: "-", Cut: "/",
	Box:   [6]string{"+", "+", "+", "+", "-", "|"},
	Spark: []string{"_", ".", ":", "-", "=", "+", "*", "#"},
	gap:   " ",
	State: map[model.State]string{
		model.StateUnknown: "?", model.StateInitialized: "o", model.StateJoining: ">", model.StateDonor: "D",
		model.StateJoined: "J", model.StateSynced: "*", model.StateInconsistent: "X",
	},
	Down: "X", Stale: "?", Connecting: ".", Arbitrator: "g", Replica: "r", Sends: "<", To: ">",
	Level:     [4]string{"*", "i", "!", "X"},
	Ascending: "^", Descending: "v", More: "v", Cursor: "_", Top: "^", Tee: "|",
	meterFull: "=", meterHalf: "-", meterEmpty: ".", barEnd: " ",
}
