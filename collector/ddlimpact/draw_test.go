package ddlimpact

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// setting is a session variable with values that the server takes for it.
type setting struct {
	name   string
	values []string
}

// drawn is a migration file with the world that it runs in.
type drawn struct {
	before, file []string
	user         string
	named        bool
}

// users are the accounts that run files, with their grants.
var users = map[string][]string{
	"admin":  {"ALL ON *.* TO admin WITH GRANT OPTION"},
	"owner":  {"ALL ON app.* TO owner"},
	"tables": {"SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, INDEX, LOCK TABLES ON app.* TO `tables`"},
	"coder":  {"SELECT, CREATE, CREATE ROUTINE, CREATE VIEW, TRIGGER, EVENT, CREATE TEMPORARY TABLES ON app.* TO coder"},
	"narrow": {"ALL ON app.t TO narrow", "SELECT (id) ON app.p TO narrow", "CREATE, CREATE VIEW ON app.* TO narrow"},
	"keeper": {"CREATE USER ON *.* TO keeper", "ALL ON app.* TO keeper WITH GRANT OPTION"},
}

// fixtures exist before a file that names them.
var fixtures = []struct{ word, sql string }{
	{"t", "CREATE TABLE t (id int PRIMARY KEY, a int, b varchar(20), n int NOT NULL, ts timestamp NULL);" +
		"INSERT INTO t VALUES (1, 1, 'x', 1, '2020-01-01'), (2, NULL, 'y', 1, NULL), (3, 300, 'X', 2, NULL)"},
	{"p|c|v0", "CREATE TABLE p (id int PRIMARY KEY AUTO_INCREMENT, name varchar(10) UNIQUE); INSERT INTO p VALUES (1, 'a'), (2, 'b')"},
	{"c", "CREATE TABLE c (id int PRIMARY KEY, pid int, CONSTRAINT fk FOREIGN KEY (pid) REFERENCES p (id)); INSERT INTO c VALUES (1, 1)"},
	{"k|kc", "CREATE TABLE k (code varchar(9) PRIMARY KEY, up varchar(9), FOREIGN KEY (up) REFERENCES k (code))" +
		" CHARSET latin1; INSERT INTO k VALUES ('a', NULL)"},
	{"kp|kc", "CREATE TABLE kp (code varchar(9) PRIMARY KEY, z text) CHARSET latin1; INSERT INTO kp VALUES ('a', 'z')"},
	{"kc", "CREATE TABLE kc (id int PRIMARY KEY, code varchar(9), z varchar(9), CONSTRAINT text_fk FOREIGN KEY (code)" +
		" REFERENCES kp (code) ON DELETE SET NULL) CHARSET latin1; INSERT INTO kc VALUES (1, 'a', 'a')"},
	{"h", "CREATE TABLE h (id int PRIMARY KEY, a int) WITH SYSTEM VERSIONING; INSERT INTO h VALUES (1, 1)"},
	{"o", "CREATE DATABASE other; CREATE TABLE other.o (id int PRIMARY KEY); CREATE SEQUENCE other.s NOCACHE"},
	{"other", "CREATE DATABASE IF NOT EXISTS other"},
	{"v0", "CREATE VIEW v0 AS SELECT id FROM p"},
	{"s0", "CREATE SEQUENCE s0 NOCACHE"},
	{"f0", "CREATE FUNCTION f0() RETURNS int DETERMINISTIC RETURN 1"},
	{"p0", "CREATE PROCEDURE p0() SELECT 1"},
	{"e0", "CREATE EVENT e0 ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1"},
	{"u0", "CREATE USER u0"},
	{"r0", "CREATE ROLE r0"},
}

// In a form, {a|b} is a choice, and # is a number that no other form of the file has. Semicolons keep statements together.
var forms = []struct {
	weight int
	texts  []string
}{
	{30, []string{
		"ALTER TABLE t ADD x# {int|varchar(9) DEFAULT 'a'|text|int NOT NULL|datetime DEFAULT NOW()|" +
			"decimal(6,2) DEFAULT 0} {||FIRST|AFTER id}",
		"ALTER TABLE t ADD x# {timestamp NULL DEFAULT '2020-02-02'|char(36) DEFAULT (uuid())|int DEFAULT 'x'|" +
			"int AS (n + 1) STORED|timestamp}",
		"ALTER TABLE t {MODIFY a bigint|MODIFY a tinyint|MODIFY a int NOT NULL|MODIFY b varchar(40)|MODIFY ts datetime|DROP ts|FORCE}",
		"ALTER TABLE t {ADD INDEX (a)|ADD UNIQUE (a)|ADD UNIQUE (b)|ADD UNIQUE (n)|ADD FULLTEXT (b)|COMMENT 'x'|ROW_FORMAT=COMPACT}",
		"ALTER TABLE t {ADD FOREIGN KEY (n) REFERENCES {p|other.o} (id)|CONVERT TO CHARACTER SET utf8mb4|" +
			"ALTER a SET DEFAULT 5|CHANGE b b# text}",
		"CREATE INDEX i# ON {t (n)|c (pid)|h (a)|p (name, id)}", "ALTER TABLE {c|p|h} {ADD x# int|FORCE|DISABLE KEYS}",
		"ALTER TABLE c DROP FOREIGN KEY fk", "{OPTIMIZE|ANALYZE|TRUNCATE} TABLE {t|c}", "DROP TABLE {|IF EXISTS} {c|h|p}",
		"RENAME TABLE {c|h} TO n#", "ALTER TABLE {c|h} RENAME TO n#",
		"SET STATEMENT system_versioning_alter_history=KEEP FOR ALTER TABLE h ADD x# int",
		"SET system_versioning_alter_history=KEEP; ALTER TABLE h {ADD x# int|ADD INDEX (a)}; INSERT INTO h (id) VALUES (#)",
	}},
	{10, []string{
		"ALTER TABLE {k|kc|kp} {CONVERT TO|CONVERT TO|DEFAULT} CHARACTER SET {utf8mb4|latin1|latin1 COLLATE latin1_bin}",
		"ALTER TABLE {k|kc|kp} MODIFY code {varchar(9)|varchar(20)|varchar(5)|char(9)} {|CHARSET utf8mb4|NOT NULL}",
		"ALTER TABLE kc {|DROP FOREIGN KEY text_fk,} {CHANGE code c# varchar(9)|MODIFY code varchar(20)} {|, MODIFY z text}",
		"ALTER TABLE {k|kc} ADD x# {varchar(9)|varchar(9) CHARSET utf8mb4|text|int|varbinary(9)|varchar(4000)}," +
			" ADD {|CONSTRAINT text_fk} FOREIGN KEY (x#) REFERENCES {k|kp} (code)",
		"CREATE TABLE n# (code varchar(9) PRIMARY KEY, {|CONSTRAINT text_fk} FOREIGN KEY (code) REFERENCES {kp|kc} (code)" +
			" {|ON DELETE SET NULL}) CHARSET {latin1|latin1|utf8mb4}",
	}},
	{16, []string{
		"CREATE TABLE n# (id int PRIMARY KEY, {a int|a timestamp DEFAULT '2020-01-01'|a json|WIDE|`order` int|order int}) {|" +
			"|ENGINE=InnoDB}",
		"CREATE TABLE n# (id serial, a int DEFAULT {1|nextval(s0)|(next value for other.s) COMMENT 'o'}); INSERT INTO n# () VALUES ()",
		"CREATE TABLE n# (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES {p (id)|t (id)|t (n)|other.o (id)})",
		"CREATE TABLE n# LIKE t; INSERT INTO n# (id, n) SELECT {id|n}, {n|a} FROM t {|WHERE id > 1}",
		"CREATE TABLE n# (PRIMARY KEY (id)) AS SELECT {*|id, a|id, a + 1 AS z|n AS id} FROM t",
		"CREATE TABLE n# (id int NOT NULL, s varchar(5)); INSERT INTO n# VALUES (1, 'a'), ({1|2|" +
			"3}, 'b'); ALTER TABLE n# ADD PRIMARY KEY (id)",
		"CREATE TABLE n# (id int PRIMARY KEY) {ROW_FORMAT=FIXED|ROW_FORMAT=COMPRESSED|DEFAULT CHARSET=utf8mb4|PARTITION BY HASH (id)}",
	}},
	{22, []string{
		"INSERT INTO t (id, n, b) VALUES (#, {1|2|NULL|'x'|3}, {'k#'|NULL|'x'|CONCAT('a', #)|REPEAT('a', 5)})",
		"INSERT {|IGNORE} INTO t {(id) VALUES (#)|(id, n) VALUES (1, 1)|(id, n) VALUES (#, {f0()|nextval(s0)|7})|" +
			"VALUES (#, 1, 'a', 1, NULL)}",
		"INSERT INTO {p (name) VALUES ('{a|c#|much too long}')|c VALUES (#, {1|2|9})}", "REPLACE INTO p VALUES (2, 'z')",
		"INSERT INTO p (id) VALUES (2) ON DUPLICATE KEY UPDATE name = 'q'",
		"UPDATE t SET {a = 5|a = id|n = a|id = id + 100|b = UPPER(b)|n = n + 1|id = 1|a = nope} {|WHERE id = 2|WHERE a IS NULL}",
		"DELETE FROM {t|p|c} {|WHERE id = 2|WHERE id = 2|LIMIT 0}", "SELECT {COUNT(*)|1|f0()} FROM t",
		"ALTER TABLE t ADD x# int; UPDATE t SET x# = {0|n|a|COALESCE(a, 0)|id * 2} {||WHERE x# IS NULL|WHERE id < 3};" +
			"ALTER TABLE t MODIFY x# int NOT NULL {||UNIQUE}",
	}},
	{12, []string{
		"CREATE {|OR REPLACE|DEFINER=root@localhost|SQL SECURITY INVOKER} VIEW v# AS SELECT {id|*|f0()|nope} FROM {t|p|other.o}",
		"{DROP VIEW v0|DROP VIEW IF EXISTS v#|ALTER VIEW v0 AS SELECT name FROM p|CREATE OR REPLACE VIEW v0 AS SELECT 1}",
		"CREATE {||DEFINER=root@localhost} FUNCTION f#() RETURNS int {DETERMINISTIC|NO SQL|} RETURN 1",
		"CREATE {||DEFINER=CURRENT_USER} PROCEDURE p#() UPDATE t SET a = 1",
		"DROP {PROCEDURE p0|FUNCTION f0|EVENT e0|PROCEDURE IF EXISTS p#}",
		"CREATE {||DEFINER=root@localhost} TRIGGER g# BEFORE UPDATE ON t FOR EACH ROW {SET NEW.a = 1|" +
			"INSERT INTO p () VALUES ()|SET NEW.nope = 1}",
		"CREATE EVENT e# ON SCHEDULE EVERY 1 DAY DISABLE DO SELECT 1",
		"{ALTER PROCEDURE p0 COMMENT 'x'|ALTER EVENT e0 COMMENT 'x'|CALL p0()}",
		"CREATE SEQUENCE s# {|NOCACHE|INCREMENT BY 0|START WITH 5 CACHE 0|CACHE 10}",
		"{ALTER SEQUENCE s0 {RESTART|MAXVALUE 99 NOCACHE}|DROP SEQUENCE s0}",
	}},
	{4, []string{
		"CREATE USER {|IF NOT EXISTS} u1 IDENTIFIED BY 'x'; GRANT {SELECT|ALL} ON app.{*|t} TO u1",
		"{CREATE ROLE r1|DROP ROLE r0|GRANT r0 TO u0}",
		"{DROP USER u0|ALTER USER u0 IDENTIFIED BY 'y'|FLUSH PRIVILEGES|GRANT SELECT ON app.* TO u0 {|IDENTIFIED BY 'z'|REQUIRE SSL}}",
		"{CREATE DATABASE IF NOT EXISTS|DROP DATABASE} other", "ALTER DATABASE app CHARACTER SET utf8mb4",
	}},
	{16, []string{
		"LOCK TABLES t {WRITE|WRITE|READ}; ANY; UNLOCK TABLES", "LOCK TABLES t WRITE, c WRITE, p WRITE; ANY; ANY; UNLOCK TABLES",
		"{BEGIN|START TRANSACTION|SET autocommit = 0}; ANY; ANY; {COMMIT|COMMIT|ROLLBACK}",
		"CREATE TEMPORARY TABLE {t|p|tmp#} (id int PRIMARY KEY, a int, b varchar(20), n int, name text); ANY",
		"SET {foreign_key_checks = 0|unique_checks = 0|NAMES utf8mb4|sql_mode = ''|sql_mode = 'TRADITIONAL'|time_zone = '+05:00'}; ANY",
		"SET {innodb_strict_mode = OFF|default_storage_engine = Aria|alter_algorithm = 'INSTANT'|max_statement_time = 0.0001}; ANY",
		"SET NAMES utf8mb4 ANY",
	}},
}

var choiceOf = regexp.MustCompile(`\{([^{}]*)\}`)

type drawing struct {
	*rand.Rand
	settings []setting
	number   int
}

func pick[T any](d *drawing, from []T) T { return from[d.IntN(len(from))] }

// form draws from the first so many groups.
func (d *drawing) form(groups int) string {
	var weighted []int
	for i, group := range forms[:groups] {
		weighted = append(weighted, slices.Repeat([]int{i}, group.weight)...)
	}
	text := pick(d, forms[pick(d, weighted)].texts)
	d.number++
	text = strings.ReplaceAll(text, "#", strconv.Itoa(d.number))
	for choiceOf.MatchString(text) {
		text = choiceOf.ReplaceAllStringFunc(text, func(all string) string { return pick(d, strings.Split(all[1:len(all)-1], "|")) })
	}
	for strings.Contains(text, "ANY") {
		text = strings.Replace(text, "ANY", d.form(len(forms)-1), 1)
	}
	return strings.ReplaceAll(text, "WIDE", wide(28+d.IntN(12))) // about where a row no longer fits a page
}

func wide(columns int) string {
	all := make([]string, columns)
	for i := range all {
		all[i] = fmt.Sprintf("w%d varchar(60) CHARSET utf8mb4", i)
	}
	return strings.Join(all, ", ")
}

func fileOf(text string) drawn {
	f := drawn{file: strings.Split(text, ";")}
	for _, fixture := range fixtures {
		if regexp.MustCompile(`\b(` + fixture.word + `)\b`).MatchString(text) {
			f.before = append(f.before, strings.Split(fixture.sql, ";")...)
		}
	}
	return f
}

func draw(seed uint64, settings []setting) (f drawn) {
	d := &drawing{Rand: rand.New(rand.NewPCG(seed, 0)), settings: settings, number: 10}
	var parts []string
	for range 1 + d.IntN(3) {
		if d.IntN(5) == 0 {
			s := pick(d, settings)
			parts = append(parts, "SET SESSION "+s.name+" = "+pick(d, s.values))
		}
		parts = append(parts, d.form(len(forms)))
	}
	f = fileOf(strings.Join(parts, ";"))
	f.user = pick(d, []string{"admin", "admin", "admin", "admin", "owner", "owner", "owner", "tables", "coder", "narrow", "keeper"})
	// Only an account that has all on the databases which the file changes may go without a name.
	changesOther := slices.ContainsFunc(f.file, func(sql string) bool { return strings.HasSuffix(sql, " other") })
	f.named = (f.user != "admin" && (f.user != "owner" || changesOther)) || d.IntN(2) == 0
	return f
}
