package answer

// ExplainUser is the account for EXPLAIN, which may use the data and nothing else.
const ExplainUser = "plans"

func grantRows(s *Session) []any {
	if s.Thread.User == ExplainUser {
		return list("GRANT SELECT, INSERT, UPDATE, DELETE ON `shop`.* TO `plans`@`%`")
	}
	return list("GRANT ALL PRIVILEGES ON *.* TO `" + s.Thread.User + "`@`%`")
}
