package salvage

import (
	"bufio"
	"fmt"
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/lists"
	"github.com/galeratop/galeratop/internal/server/quote"
	"github.com/galeratop/galeratop/internal/writeset"
	"github.com/galeratop/galeratop/model"
	"github.com/galeratop/galeratop/phrase"
)

// ledgerTable records what has been restored, in the same transaction.
const ledgerTable = "galeratop_salvaged"

const preamble = `-- Lost writes: %s of %s. Review this file, and then run it on one node:
--     mariadb --binary-mode < restore.sql
-- A transaction changes nothing unless all its rows are as expected. It then prints why it was not restored.
-- galeratop does not know your business rules: two orders may each fit, and still sell the same last item.
-- The table %s makes a second run harmless. Drop it when you have deleted this file.

SET NAMES utf8mb4;
SET SESSION sql_mode = 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00',
  foreign_key_checks = 1, unique_checks = 1, completion_type = 0;
CREATE TABLE IF NOT EXISTS %s (id VARBINARY(40) PRIMARY KEY) ENGINE = InnoDB;
SET @restored = 0, @restored_before = 0, @not_restored = 0;

-- Are the columns still the same, and is there no trigger?
`

const (
	blockStart = `BEGIN NOT ATOMIC
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    GET DIAGNOSTICS CONDITION 1 @why = MESSAGE_TEXT; ROLLBACK; SET @not_restored = @not_restored + 1;
    SELECT %d AS not_restored, @why AS why;
  END;
  IF EXISTS (SELECT 1 FROM %s WHERE id = %s) THEN SET @restored_before = @restored_before + 1; ELSE
    START TRANSACTION;
    INSERT INTO %[2]s VALUES (%[3]s);
`
	blockEnd = `    COMMIT; SET @restored = @restored + 1;
  END IF;
END//
`
	check = "    IF (%s) IS NOT TRUE THEN SIGNAL SQLSTATE '45000' SET MESSAGE_TEXT = %s; END IF;\n"
)

// use is an operation on a table.
type use struct {
	table     *Definition
	operation writeset.Operation
}

// WriteSQL writes the transactions that still fit. Errors are those of the writer's Flush.
func (p *Plan) WriteSQL(out *bufio.Writer) {
	if len(p.Restored) == 0 {
		_, _ = out.WriteString("-- No transaction can be restored as it is.\n")
		return
	}
	ledger, guards := quote.Name(p.Tables[0].Schema, ledgerTable), map[use]string{}
	_, _ = fmt.Fprintf(out, preamble,
		phrase.Count(len(p.Restored), "transaction"), model.Printable(p.Lost.Node, 0), ledgerTable, ledger)
	for _, e := range p.Restored {
		for _, r := range e.rows {
			if u := (use{r.table, r.change.Operation}); guards[u] == "" {
				guards[u] = fmt.Sprint("@same_", len(guards)+1)
				_, _ = fmt.Fprintf(out, "SET %s = (%s) = %s\n  AND NOT EXISTS (SELECT 1%s AND EVENT_MANIPULATION = %s);\n",
					guards[u], u.table.fingerprintSQL(), quote.Literal(u.table.Fingerprint), u.table.from("TRIGGERS"),
					quote.Literal(string(u.operation)))
			}
		}
	}
	_, _ = out.WriteString("\nDELIMITER //\n")
	for _, e := range p.Restored {
		_, _ = out.WriteString(e.block(ledger, guards))
	}
	_, _ = out.WriteString("\nDELIMITER ;\nSELECT @restored, @restored_before, @not_restored;\n")
}

// id is the same for a transaction, whichever node or file it was read from.
func (e *Entry) id() string {
	if e.literal == "" {
		parts := append(make([][]byte, 0, 1+len(e.Changes)), fmt.Append(nil, e.At.Unix()))
		for _, c := range e.Changes {
			parts = append(parts, c.Data)
		}
		e.literal = fmt.Sprintf("'%d-%.8x'", e.Seqno, writeset.Checksum(parts...))
	}
	return e.literal
}

func (e *Entry) block(ledger string, guards map[use]string) string {
	var out strings.Builder
	fmt.Fprintf(&out, "\n-- seqno %d, %s\n", e.Seqno, e.At.UTC().Format(time.DateTime+" MST"))
	fmt.Fprintf(&out, blockStart, e.Seqno, ledger, e.id())
	var same []string
	for _, r := range e.rows {
		same = lists.AppendNew(same, guards[use{r.table, r.change.Operation}])
	}
	fmt.Fprintf(&out, check, strings.Join(same, " AND "), quote.Plain("a table was altered, or has a trigger"))
	for _, needed := range e.needs {
		fmt.Fprintf(&out, check, "EXISTS (SELECT 1 FROM "+ledger+" WHERE id = "+needed.id()+")",
			quote.Plain(fmt.Sprint("it may depend on seqno ", needed.Seqno)))
	}
	for i := range e.rows {
		r := &e.rows[i]
		if r.Before != nil {
			fmt.Fprintf(&out, "    SELECT COUNT(*) INTO @found FROM %s\n      AND %s FOR UPDATE;\n", r.name()+r.where(),
				r.unchanged())
			fmt.Fprintf(&out, check, "@found = 1", quote.Plain("a row has changed or is gone"))
		}
		out.WriteString("    " + r.statement() + ";\n")
	}
	return out.String() + blockEnd
}

func (r *row) name() string { return quote.Name(r.table.Schema, r.table.Table) }

func (r *row) where() string {
	terms := make([]string, 0, len(r.table.identity()))
	for _, i := range r.table.identity() {
		c := &r.table.Columns[i]
		terms = append(terms, quote.Name(c.Name)+" = "+c.literal(r.Before[i]))
	}
	return " WHERE " + strings.Join(terms, " AND ")
}

// unchanged compares bytes, since a collation takes different texts for equal.
func (r *row) unchanged() string {
	terms := make([]string, 0, len(r.Before))
	for i, v := range r.Before {
		c := &r.table.Columns[i]
		name := quote.Name(c.Name)
		switch {
		case c.generated():
			continue
		case v.Class() == writeset.String:
			name = "BINARY " + name
		case strings.HasPrefix(c.Type, "set"):
			name = "CAST(" + name + " AS UNSIGNED)"
		}
		terms = append(terms, name+" <=> "+c.literal(v))
	}
	return strings.Join(terms, " AND ")
}

func (r *row) statement() string {
	var values []string
	for i, v := range r.After {
		c := &r.table.Columns[i]
		if changesByItself := strings.Contains(c.Extra, "on update"); !c.generated() && (r.sets(i) || changesByItself) {
			values = append(values, quote.Name(c.Name)+" = "+c.literal(v))
		}
	}
	switch {
	case r.After == nil:
		return "DELETE FROM " + r.name() + r.where()
	case r.Before == nil:
		return "INSERT INTO " + r.name() + " SET " + strings.Join(values, ", ")
	case values == nil:
		return "DO 0"
	}
	return "UPDATE " + r.name() + " SET " + strings.Join(values, ", ") + r.where()
}
