package salvage

import (
	"bufio"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/galeratop/galeratop/collector/writeset"
	"github.com/galeratop/galeratop/internal/humanize"
	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/quote"
	"github.com/galeratop/galeratop/model"
)

// These tables record what has been restored, and which ids have changed, in the same transaction.
const (
	ledgerTable = "galeratop_salvaged"
	idsTable    = "galeratop_salvaged_ids"
)

const preamble = `-- Lost writes of %s, for %s: %s.
-- Review this file, and then run it on one node:
--     mariadb --binary-mode < restore.sql
-- A piece of work changes nothing unless all its rows are as expected. It then prints why it was not restored.
-- galeratop does not know your business rules: two orders may each fit, and still sell the same last item.
-- The table %s makes a second run harmless, and shows galeratop that the writes are back.
-- Drop it when you have deleted this file, and galeratop salvage CLUSTER says that no lost writes are open.
-- To rehearse on a copy of the data, add --init-command='SET @any_cluster = 1'.

SET NAMES utf8mb4;
SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00',
  foreign_key_checks = 1, unique_checks = 1, completion_type = 0, autocommit = 1;
SET @ready = NULL, @step = NULL, @restored = 0, @restored_before = 0;
DELIMITER //

BEGIN NOT ATOMIC
`

// createTables names the collation: from MariaDB 11.5 on, an applier has another default than a client.
const createTables = `CREATE TABLE IF NOT EXISTS %s (id VARBINARY(40) PRIMARY KEY) ENGINE = InnoDB;
  CREATE TABLE IF NOT EXISTS %s (salvaged VARBINARY(40), table_name VARCHAR(129),
    old_id BIGINT UNSIGNED, new_id BIGINT UNSIGNED, PRIMARY KEY (salvaged, table_name, old_id))
    ENGINE = InnoDB CHARSET utf8mb4 COLLATE utf8mb4_general_ci`

// A piece is one transaction in one or more blocks. Each block runs only if the one before it has reached its end, so
// that nothing is committed after an error of any kind, whether the client stops or not. Some errors have the state
// of a warning. The server holds a whole block in memory, many times its size.
const (
	blockStart = `BEGIN NOT ATOMIC
  DECLARE EXIT HANDLER FOR SQLSTATE '45001' BEGIN ROLLBACK; SET @restored_before = @restored_before + 1; END;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION, SQLSTATE '01000' BEGIN
    GET DIAGNOSTICS CONDITION 1 @why = MESSAGE_TEXT; ROLLBACK; SELECT %d AS not_restored, @why AS why;
  END;
  IF %s THEN
`
	blockEnd                    = "  END IF;\nEND//\n"
	blockStatements, blockBytes = 200, 512 << 10
)

const ending = `
ROLLBACK//
SELECT @restored AS restored, @restored_before AS restored_before,
  %[1]d - @restored - @restored_before AS not_restored, %[2]d AS held_back_by_salvage//
BEGIN NOT ATOMIC
  %[3]s;
END//
DELIMITER ;
`

const forMySQL = `-- This file would be for MariaDB, and the kept side is MySQL or Percona XtraDB Cluster.
-- Load lost-rows.sql instead, and copy what you need with your own statements.
SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Nothing was restored: this needs MariaDB. Use lost-rows.sql.';
`

// check returns a statement that fails unless the condition holds.
func check(condition, why string) string {
	const longest = 500 // of a message
	if why = model.Printable(why, longest); !quote.IsPlain(why) {
		why = strings.NewReplacer(`'`, "", `\`, "").Replace(why)
	}
	return "IF (" + condition + ") IS NOT TRUE THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = " + quote.Plain(why) +
		"; END IF"
}

// use is an operation on a table.
type use struct {
	table     *Definition
	operation writeset.Operation
}

// script is what the pieces of a file share.
type script struct {
	*Plan
	ledger, ids string
	guards      map[use]string
	referrers   map[*Column][]*Column
}

// WriteSQL writes the pieces that still fit. Errors are those of the writer's Flush.
func (p *Plan) WriteSQL(out *bufio.Writer) {
	count, _ := p.Restored()
	switch {
	case p.MySQL:
		_, _ = out.WriteString(forMySQL)
		return
	case count == 0 && p.held() == 0:
		_, _ = out.WriteString("-- There is nothing to restore.\n")
		return
	case count == 0:
		_, _ = out.WriteString("SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = 'Nothing fits as it is. See held-back.txt.';\n")
		return
	}
	home := p.Tables[0].Schema
	s := &script{Plan: p, ledger: quote.Name(home, ledgerTable), ids: quote.Name(home, idsTable)}
	s.findReferrers()
	cluster := model.Printable(strings.TrimSpace("the cluster "+p.ClusterName)+" with the state UUID "+
		cmp.Or(p.Kept.History, "(unknown)"), 0)
	_, _ = fmt.Fprintf(out, preamble, model.Printable(p.Lost.Node, 0), cluster, pieces(count), ledgerTable)
	for _, statement := range slices.Concat([]string{
		check("@any_cluster OR "+p.isCluster(), "Nothing was changed: this file is for "+cluster),
		fmt.Sprintf(createTables, s.ledger, s.ids),
	}, p.raiseSequences(), s.makeGuards(), []string{"SET @ready = TRUE"}) {
		_, _ = out.WriteString("  " + statement + ";\n")
	}
	_, _ = out.WriteString("END//\n")
	for _, w := range p.pieces {
		if w.blamed == nil {
			s.writePiece(out, w)
		}
	}
	all := fmt.Sprint("@restored + @restored_before = ", count)
	_, _ = fmt.Fprintf(out, ending, count, p.held(),
		check(all, "Not all was restored: see above. lost-rows.sql has the rows, by their piece.")+s.markRestored())
}

func pieces(count int) string { return humanize.Number(count, "piece of work", "pieces of work") }

func (p *Plan) isCluster() string {
	const status = "(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS\n" +
		"    WHERE VARIABLE_NAME = 'wsrep_cluster_state_uuid') = "
	if p.Kept.History == "" {
		return "FALSE"
	}
	if p.ClusterName == "" {
		return status + quote.Literal(p.Kept.History)
	}
	return status + quote.Literal(p.Kept.History) + " AND @@wsrep_cluster_name = " + quote.Literal(p.ClusterName)
}

// raiseSequences moves each past all that the losing side may have drawn. SETVAL never moves one back.
func (p *Plan) raiseSequences() []string {
	statements := map[string]string{}
	for _, e := range p.lost.entries {
		for _, r := range e.rows {
			if r.table.Sequence && r.After != none {
				next := r.table.Columns[0].literal(r.at(r.After, 0))
				statements[r.name()] = "DO SETVAL(" + r.name() + ", " + next + ", FALSE)"
			}
		}
	}
	return slices.Sorted(maps.Values(statements))
}

// makeGuards asks once for each table whether its columns are still the same, and whether it has no trigger.
func (s *script) makeGuards() (statements []string) {
	s.guards = map[use]string{}
	for _, r := range s.active {
		u, d := use{r.table, r.change.Operation}, r.table
		if s.guards[u] == "" && s.pieceOf[r.entry.index].blamed == nil {
			s.guards[u] = fmt.Sprint("@same_", len(s.guards)+1)
			statements = append(statements, fmt.Sprintf(
				"SET %s = (SELECT SUM(%s)\n   %s) = %s\n    AND NOT EXISTS (SELECT 1%s AND EVENT_MANIPULATION LIKE %s)",
				s.guards[u], columnSum, from("COLUMNS", d.Schema, d.Table), quote.Literal(d.Fingerprint),
				from("TRIGGERS", d.Schema, d.Table), quote.Literal("%"+string(u.operation)+"%")))
		}
	}
	return statements
}

// writePiece writes it from the start of its transaction to the commit.
func (s *script) writePiece(out *bufio.Writer, w *piece) {
	const listed = 100
	b, ledgerIDs := beginBlocks(out, w), make([]string, 0, len(w.entries))
	b.add("ROLLBACK; START TRANSACTION; SET @had = 0")
	var guards []string
	var rows []*row
	for _, e := range w.entries {
		ledgerIDs, rows = append(ledgerIDs, e.ledgerID()), append(rows, e.rows...)
	}
	rows = slices.DeleteFunc(rows, s.leavesOut)
	for some := range slices.Chunk(ledgerIDs, listed) {
		b.add("SET @had = @had + (SELECT COUNT(*) FROM " + s.ledger + " WHERE id IN (" + strings.Join(some, ", ") + "))")
	}
	b.add("IF @had = " + strconv.Itoa(len(ledgerIDs)) + " THEN SIGNAL SQLSTATE '45001'; END IF")
	b.add(check("@had = 0", "another file has restored a part of it"))
	for some := range slices.Chunk(ledgerIDs, listed) {
		b.add("INSERT INTO " + s.ledger + " VALUES (" + strings.Join(some, "), (") + ")")
	}
	for _, r := range rows {
		guards = lists.AppendNew(guards, s.guards[use{r.table, r.change.Operation}])
	}
	if len(guards) > 0 {
		b.add(check(strings.Join(guards, " AND "), "a table was altered, or has a trigger"))
	}
	for _, needed := range w.needs {
		b.add(check("EXISTS (SELECT 1 FROM "+s.ledger+" WHERE id = "+needed.ledgerID()+")",
			fmt.Sprint("it needs piece ", s.pieceOf[needed.index].name())))
	}
	s.replay(w, rows, b.add)
	b.add("COMMIT; SET @restored = @restored + 1")
	_, _ = out.WriteString(blockEnd)
}

// blocks writes the statements of a piece as they come, since one piece can have all the rows.
type blocks struct {
	out          *bufio.Writer
	piece        *piece
	ended        int
	count, bytes int // in the open block
}

func beginBlocks(out *bufio.Writer, w *piece) *blocks {
	_, _ = fmt.Fprintf(out, "\n-- piece %d: %s, %s\n", w.name(), humanize.Count(len(w.entries), "transaction"),
		w.entries[0].At.UTC().Format(time.DateTime+" MST"))
	_, _ = fmt.Fprintf(out, blockStart, w.name(), "@ready")
	return &blocks{out: out, piece: w}
}

func (b *blocks) add(statement string) {
	if b.count >= blockStatements || (b.count > 0 && b.bytes+len(statement) >= blockBytes) {
		b.ended, b.count, b.bytes = b.ended+1, 0, 0
		step := fmt.Sprintf("@step = '%d.%d'", b.piece.entries[0].index, b.ended)
		_, _ = fmt.Fprintf(b.out, "    SET %s;\n"+blockEnd, step)
		_, _ = fmt.Fprintf(b.out, blockStart, b.piece.name(), step+" AND @@in_transaction")
	}
	writeAll(b.out, "    ", statement, ";\n")
	b.count, b.bytes = b.count+1, b.bytes+len(statement)
}
