// Package gather collects the facts for a preflight from the node's host, the other members' group ports and, where
// it can log in, SQL. Judging them belongs in preflight. Start with Collect.
package gather
