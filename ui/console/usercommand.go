package console

// UserCommand is a user-defined command bound to a key.
type UserCommand struct {
	Key, Name string
	On        string   // cluster, node or thread
	Argv      []string // with placeholders
	Dangerous bool     // needs confirmation; refused in read-only mode
}
