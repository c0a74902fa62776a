package ddl

import (
	"slices"
	"strings"
	"testing"
)

const exampleTable = `CREATE TABLE t (id int(11) NOT NULL AUTO_INCREMENT, n int(11), s varchar(60), e enum('a','b'),
	PRIMARY KEY (id), KEY kn (n), CONSTRAINT fk FOREIGN KEY (n) REFERENCES parent (id)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4`

// altered returns the last of several changes to the example, which semicolons separate.
func altered(t *testing.T, server Server, changes string) Change {
	t.Helper()
	s, err := Parse(exampleTable, "d", server)
	must(t, err)
	var c Change
	c.After, err = s.Create(server)
	must(t, err)
	for clauses := range strings.SplitSeq(changes, ";") {
		s, err = Parse("ALTER TABLE t "+clauses, "d", server)
		must(t, err, clauses)
		c = s.Apply(c.After, server)
	}
	return c
}

func TestTheAlgorithmDependsOnTheFamilyAndTheTable(t *testing.T) {
	for changes, want := range map[string][2]Algorithm{
		"MODIFY e enum('a','b','c')":                {Instant, Instant},
		"MODIFY e enum('b','a')":                    {Copy, Copy},
		"MODIFY s varchar(63)":                      {Instant, InPlace},
		"MODIFY s varchar(70)":                      {Copy, Copy},
		"ADD a int FIRST":                           {Instant, Instant},
		"ADD a int, ALGORITHM=INPLACE":              {Instant, InPlace},
		"ADD a int, ALGORITHM=COPY":                 {Copy, Copy},
		"ADD a int, ADD INDEX (a)":                  {InPlace, InPlace},
		"ADD INDEX (s)":                             {NoCopy, InPlace},
		"ADD FULLTEXT f (s); ADD a int":             {InPlace, Copy},
		"ADD FULLTEXT f (s); DROP KEY f; ADD a int": {InPlace, InPlace},
		"ADD a int, ENCRYPTION='Y'":                 {Unknown, Unknown},

		"ADD FULLTEXT f (s); ADD FULLTEXT g (s), DROP KEY f":                                 {NoCopy, InPlace},
		"ADD a varchar(20) CHARSET utf8, ADD KEY (a(5)); CONVERT TO CHARSET utf8mb4":         {Copy, Copy},
		"ADD a char(9) CHARSET utf8, ROW_FORMAT=REDUNDANT; MODIFY a char(9) CHARSET utf8mb4": {Copy, Copy},
		"DROP PRIMARY KEY, ADD UNIQUE a (id), ADD UNIQUE b (id); DROP KEY a":                 {NoCopy, Copy},
		strings.Repeat("ADD a int; DROP a;", 32) + "ADD a int":                               {Instant, InPlace},
	} {
		if got := [2]Algorithm{altered(t, mariaDB1011, changes).Algorithm, altered(t, mySQL80, changes).Algorithm}; got != want {
			t.Errorf("%s: got %v, want %v", changes, got, want)
		}
	}
}

func TestBefore106AnotherCollationOfAnIndexedColumnTakesACopy(t *testing.T) {
	old := mariaDB1011
	old.Release = 100523
	for changes, want := range map[string][2]Algorithm{
		"MODIFY s varchar(60) COLLATE utf8mb4_bin":              {Instant, Instant},
		"ADD KEY (s); MODIFY s varchar(60) COLLATE utf8mb4_bin": {Copy, NoCopy},

		"ADD a varchar(20) CHARSET utf8, ADD KEY (a); MODIFY a varchar(20) CHARSET utf8mb4": {Copy, Instant},
	} {
		if got := [2]Algorithm{altered(t, old, changes).Algorithm, altered(t, mariaDB1011, changes).Algorithm}; got != want {
			t.Errorf("%s: got %v, want %v", changes, got, want)
		}
	}
	if _, err := Parse("ALTER TABLE t ALTER INDEX kn IGNORED", "d", old); err == nil {
		t.Error("10.5 has no ignored indexes")
	}
}

func TestAVersionedTableHasHiddenColumns(t *testing.T) {
	const versioned = "DROP FOREIGN KEY fk; ADD SYSTEM VERSIONING;"
	keeps := mariaDB1011.With("system_versioning_alter_history", "KEEP")
	if c := altered(t, keeps.With("innodb_instant_alter_column_allowed", "add_last"), versioned+"ADD a int"); !c.Rebuilds {
		t.Errorf("a column is added before them without a rebuild: %+v", c)
	}
	if c := altered(t, keeps, versioned+"ENGINE=Aria; ALTER n DROP DEFAULT"); c.Algorithm != Copy {
		t.Errorf("in Aria: %+v", c)
	}
	if c := altered(t, mariaDB1011, versioned+"MODIFY s varchar(61)"); c.Rejection == nil {
		t.Errorf("without KEEP: %+v", c)
	}
}

func TestRejectionsHaveACause(t *testing.T) {
	for changes, want := range map[string]Cause{
		"DROP x": Missing, "ADD S int": Duplicate, "DROP INDEX kn": Needed, "MODIFY n bigint": Needed, "DROP PRIMARY KEY": Needed,
		"ADD FULLTEXT (n)": Invalid, "FORCE, ALGORITHM=INSTANT": Unsupported, "MODIFY s text, LOCK=NONE": Unsupported,
		"ADD a tinyint DEFAULT 128": Invalid, "ADD a date DEFAULT '2020-02-30'": Invalid, "ROW_FORMAT=FIXED": Invalid,
		"ADD a varchar(200) UNIQUE, ROW_FORMAT=COMPACT": Invalid,
	} {
		if got := altered(t, mariaDB1011, changes).Rejection; got == nil || got.Cause != want {
			t.Errorf("%s: got %v, want %s", changes, got, want)
		}
	}
}

func TestRisksAreWhatTheOldDefinitionDoesNotGuarantee(t *testing.T) {
	for changes, want := range map[string][]RiskKind{
		"ADD UNIQUE (s)": {Duplicates}, "ADD UNIQUE (s, id)": nil, "ADD a int UNIQUE": nil, "ADD a int NOT NULL UNIQUE": {Duplicates},
		"MODIFY s varchar(9) NOT NULL": {Nulls, Narrowing}, "MODIFY s text": nil, "MODIFY s text CHARSET latin1": {Narrowing},
		"MODIFY e enum('b')": {Narrowing}, "ADD FOREIGN KEY (id) REFERENCES p (id)": {Orphans}, "ADD CHECK (n > 0)": {FailedCheck},
	} {
		got := altered(t, mariaDB1011, changes).Risks
		if !slices.EqualFunc(got, want, func(r Risk, kind RiskKind) bool { return r.Kind == kind }) {
			t.Errorf("%s: got %v, want %v", changes, got, want)
		}
	}
}

func TestAnIndexChangeLosesNothingOfTheStatement(t *testing.T) {
	for changes, want := range map[string]bool{
		"ADD KEY (s(5) DESC, n), LOCK=NONE": true, "ADD KEY x (s); DROP KEY x": true, "ADD KEY (s) USING BTREE": true,
		"ADD UNIQUE (s)": false, "ADD KEY (s) COMMENT 'x'": false, "ADD KEY (s) IGNORED": false, "ADD KEY (s), COMMENT 'x'": false,
		"ADD (a int, KEY (s))": false, "ADD KEY IF NOT EXISTS kn (s)": false, "ADD KEY (s), ALGORITHM=COPY": false,
	} {
		if got := altered(t, mariaDB1011, changes).Index; (got != nil) != want {
			t.Errorf("%s: got %v", changes, got)
		}
	}
}

func TestDifferencesIgnoreSpellings(t *testing.T) {
	a, err := ParseTable("d", "CREATE TABLE `t` (`a` int(11) DEFAULT 1, KEY x (a), KEY y (a)) AUTO_INCREMENT=5 CHARSET=utf8")
	must(t, err)
	b, err := ParseTable("d", `CREATE TABLE "t" ("a" int DEFAULT '1', KEY y (a), KEY x (a)) COLLATE=utf8mb3_general_ci`)
	must(t, err)
	if found := Differences(a, b); found != nil {
		t.Error(found)
	}
	for _, changes := range []string{
		"MODIFY s varchar(61)", "MODIFY n int FIRST", "ADD KEY (s)", "DROP FOREIGN KEY fk", "ALTER n SET DEFAULT 1",
	} {
		if found := Differences(altered(t, mySQL80, "").After, altered(t, mySQL80, changes).After); len(found) != 1 {
			t.Errorf("%s: %q", changes, found)
		}
	}
}
