// Package ddl reads table definitions and schema changes, and predicts how a server makes them. It does no I/O:
// catalog reads tables from servers, script splits migration files, and impact judges a change for a cluster.
//
// A prediction has three steps. The parse files turn a statement into clauses. The apply files make the new table from
// them. The compare files match each difference between the two tables to a rule in rules.go, and limits.go raises the
// cost where rules meet each other or an unusual table. In doubt, a rule takes the higher cost.
//
// Not foreseen are the limit on the size of a row, foreign keys of other tables, and a rebuild because
// innodb_instant_alter_column_allowed was restricted after a table had been changed instantly.
package ddl
