package ddl

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/galeratop/galeratop/model"
)

var (
	mariaDB1011 = Server{Flavour: model.FlavourMariaDB, Release: 101119}
	mySQL80     = Server{Flavour: model.FlavourPXC, Release: 80033}
	justT       = []Name{{"d", "t"}}
)

var statements = map[string]Statement{
	"/*M!999999\\- enable the sandbox mode */":             {Kind: Empty},
	"/*!80000 DROP TABLE t */ -- not for MariaDB":          {Kind: Empty},
	"/*!40000 ALTER TABLE `t` DISABLE KEYS */;":            {Kind: AlterTable, Tables: justT},
	"create unique index x using btree on t (a) lock=none": {Kind: AlterTable, Tables: justT},
	"CREATE TABLE IF NOT EXISTS t (LIKE e.`a``b`)":         {Kind: CreateTable, Tables: justT, IfExists: true, Like: &Name{"e", "a`b"}},
	"CREATE TABLE t ENGINE=InnoDB SELECT 1":                {Kind: CreateTable, Tables: justT, Query: "SELECT 1"},
	"DROP TEMPORARY TABLE t CASCADE":                       {Kind: DropTable, Tables: justT, Temporary: true},
	"RENAME TABLE t TO e.2fa":                              {Kind: RenameTable, Tables: justT, To: []Name{{"e", "2fa"}}},
	"TRUNCATE t":                                           {Kind: TruncateTable, Tables: justT},
	"LOCK TABLES `t` WRITE":                                {Kind: LockTables, Tables: justT, Writable: []bool{true}},
	"ALTER DATABASE CHARACTER SET utf8":                    {Kind: AlterDatabase, Schema: "d", Collation: "utf8mb3_general_ci"},
	"CREATE USER u IDENTIFIED BY 'x'":                      {Kind: Account},
	"EXECUTE s":                                            {Kind: Call},
	"INSERT t (SELECT 1) ON DUPLICATE KEY UPDATE a=1":      {Kind: Insert, Tables: justT, Query: "(SELECT 1)", Merges: true},
	"DELETE x FROM t x JOIN u USING (a)":                   {Kind: Delete, Tables: justT, Joined: true},
	"DELETE FROM t WHERE t.limit = 1":                      {Kind: Delete, Tables: justT, Where: "t.limit = 1"},
	"INSERT INTO t (a) VALUES (1), ('),(')": {
		Kind: Insert, Tables: justT, Values: [][]Value{{{Number, "1"}}, {{String, "),("}}}, Columns: []string{"a"},
	},
	"UPDATE t AS x SET a = (SELECT 1 WHERE 2) WHERE x.b>=1 # why\n LIMIT 5": {
		Kind: Update, Tables: justT, Alias: "x", Where: "x.b>=1", Limit: 5, Limited: true, Columns: []string{"a"},
		Values: [][]Value{{{Text: "(SELECT 1 WHERE 2)"}}},
	},
	"/*!50003 CREATE*/ /*!50017 DEFINER=`a`@`%`*/ /*!50003 TRIGGER g AFTER INSERT ON t FOR EACH ROW BEGIN DO 1; END */": {
		Kind: Trigger, Tables: justT,
	},
	"SET @OLD=@@SQL_MODE, @@session.FOREIGN_KEY_CHECKS=0": {
		Kind: Set, Settings: []Setting{{Name: "@old", Value: "@@SQL_MODE"}, {Name: "foreign_key_checks", Value: "0", Constant: true}},
	},
}

func TestStatementsAreReadAsToolsWriteThem(t *testing.T) {
	for text, want := range statements {
		got, err := Parse(text, "d", mariaDB1011)
		must(t, err, text)
		got.clauses, got.Words, got.Skipped, got.Object, got.Verb = nil, Words{}, false, nil, ""
		if !reflect.DeepEqual(*got, want) {
			t.Errorf("%s:\n got %+v\nwant %+v", text, *got, want)
		}
	}
}

func TestWhatIsNotUnderstoodIsAnErrorWithoutLiterals(t *testing.T) {
	for _, text := range []string{
		"ALTER TABLE t ADD a int WOBBLE", "ALTER TABLE t ADD a wobble", "ALTER TABLE t ADD a int,", "ALTER TABLE t 'secret'",
		"ALTER TABLE t COMMENT 'secret", "ALTER TABLE t /*! FORCE", "ALTER TABLE t /* FORCE", "ALTER TABLE t DISCARD TABLESPACE",
		"SELECT 1; DROP TABLE t", "DELETE FROM t WHERE 1) OR (1", "BEGIN NOT ATOMIC DROP TABLE t; END",
		"COMMIT\nALTER TABLE t FORCE", "ALTER TABLE t DROP PARTITION p FORCE",
	} {
		_, err := Parse(text, "d", mariaDB1011)
		if !errors.As(err, new(*SyntaxError)) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for text := range statements {
		f.Add(exampleTable, text)
	}
	for seed := range uint64(50) {
		g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
		f.Add(g.table(), "ALTER TABLE t "+g.change(&Table{}))
	}
	f.Fuzz(func(t *testing.T, definition, text string) {
		table, err := ParseTable("d", definition)
		if err != nil {
			return
		}
		for _, server := range []Server{mariaDB1011, mySQL80} {
			if s, err := Parse(definition, "d", server); err == nil {
				_, _ = s.Create(server)
			}
			if s, err := Parse(text, "d", server); err == nil {
				Differences(table, s.Apply(table, server).After)
			}
		}
		if again, _ := ParseTable("d", definition); !reflect.DeepEqual(table, again) {
			t.Error("Apply has changed its argument")
		}
	})
}
