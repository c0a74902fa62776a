package model

// Disks lists the file systems that hold a server's files. It needs MariaDB's disks plugin and is read only while
// threads wait for space.
type Disks struct {
	Reading
	Rows []Disk `json:"rows"`
}

// Disk is one file system.
type Disk struct {
	Path      string `json:"path"`            // mount point
	Total     int64  `json:"total_bytes"`     // capacity
	Available int64  `json:"available_bytes"` // to the server
	Holds     string `json:"holds"`           // what the server keeps there, in words
}
