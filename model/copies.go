package model

// KeptCopy is a directory with data that a node had before an SST.
type KeptCopy struct {
	Path string
	Size int64 // its disk usage in bytes; 0 if that is unknown
}
