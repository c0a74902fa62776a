package config

import (
	"fmt"
	"path"
	"strings"
	"time"
)

// checkBackups validates backup_dir, backup_stamp and backup_max_age.
func (d *document) checkBackups(name string, c *clusterConfig) error {
	if age := c.BackupMaxAge; age != nil && parseAge(*age) <= 0 {
		where := d.where("clusters", name, "backup_max_age")
		return &Error{Where: where, What: fmt.Sprintf("%q is not an age", *age), Hint: `write hours or days, as in "36h" or "2d"`}
	}
	if file := c.BackupStamp; file != nil && (!serverPath.MatchString(*file) || strings.HasSuffix(*file, "/")) {
		where := d.where("clusters", name, "backup_stamp")
		return &Error{Where: where, What: fmt.Sprintf("%q: give a file's absolute path, of letters, digits and ._/@+- only", *file)}
	}
	where := d.where("clusters", name, "backup_dir")
	switch dir := c.BackupDir; {
	case dir == nil:
	case !serverPath.MatchString(*dir) || path.Clean(*dir) == "/":
		return &Error{Where: where, What: fmt.Sprintf("%q: give a directory's absolute path, of letters, digits and ._/@+- only", *dir)}
	case c.hostCommand() == nil && c.Kube == nil:
		return &Error{Where: where, What: "is read on the nodes' hosts", Hint: "set host_command too"}
	}
	return nil
}

// parseAge reads a duration, or a number of days. It returns 0 for anything else.
func parseAge(text string) time.Duration {
	days, inDays := strings.CutSuffix(text, "d")
	if inDays && len(days) <= 5 && strings.Trim(days, "0123456789.") == "" { // more digits could overflow
		return 24 * parseAge(days+"h")
	}
	age, _ := time.ParseDuration(text)
	return age
}
