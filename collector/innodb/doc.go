// Package innodb reads the text of SHOW ENGINE INNODB STATUS, and sends no statements. Parse finds the transactions and
// their waits: the text's cost grows only with the number of transactions, so it stands in for InnoDB's tables while a
// long queue waits for a row. ParseDeadlock finds the latest deadlock, and AddAborts the brute-force aborts in the
// error log.
package innodb
