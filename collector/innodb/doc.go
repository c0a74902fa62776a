package innodb

// This file reads the latest deadlock from InnoDB's status text, and adds it to what is known of earlier ones.
// It also reads brute-force aborts from the error log. It sends no statements. Start with Parse and AddAborts.
