package judge

// StopsWrites reports whether the findings of a rule mean that no write succeeds.
func StopsWrites(rule string) bool {
	switch rule {
	case "nobody-serves", "nobody-answers", "no-primary", "no-node-open", "no-node-writable", "no-writes",
		"flow-control-standstill", "flow-control-unseen":
		return true
	}
	return false
}
