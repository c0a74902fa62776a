package answer

import (
	"strings"
	"time"

	"github.com/galeratop/galeratop/internal/demo/group"
)

func yesNo(b bool) value {
	if b {
		return textValue("YES")
	}
	return textValue("NO")
}

// relationColumns covers information_schema.TABLES. AGE is the time since the members table was last written, or since
// any other table was created.
var relationColumns = []column{
	of("TABLE_SCHEMA", func(r *relation) value { return textValue(r.schema) }),
	of("TABLE_NAME", func(r *relation) value { return textValue(r.name) }),
	constant("TABLE_TYPE", textValue("BASE TABLE")),
	of("ENGINE", func(r *relation) value { return textValue(r.engine) }),
	of("TABLE_ROWS", func(r *relation) value { return intValue(r.rows) }),
	of("DATA_LENGTH", func(r *relation) value { return intValue(r.data << 20) }),
	of("INDEX_LENGTH", func(r *relation) value { return intValue(r.index << 20) }),
	of("AUTO_INCREMENT", func(r *relation) value {
		if r.next == 0 {
			return null
		}
		return intValue(r.next)
	}),
	constant("CREATE_OPTIONS", textValue("")),
	constant("ROW_FORMAT", textValue("Dynamic")),
	constant("WRITTEN", null),
	of("idle", func(r *relation) value {
		if r.engine != "InnoDB" {
			return null
		}
		return intValue(0)
	}),
	constant("CREATE_TIME", textValue("2026-02-03 09:41:07")),
	{"AGE", func(s *Session, row any) value {
		n := s.Node
		switch made := n.Disk.Written; {
		case row.(*relation).name == membersTable:
			return ago(n, n.LastView.Since)
		case !made.IsZero():
			return intValue(int64(n.Engine.Clock().Sub(made) / time.Second))
		}
		return ago(n, -30*24*time.Hour)
	}},
}

var openTableColumns = []column{
	of("Database", func(r *relation) value { return textValue(r.schema) }),
	of("Table", func(r *relation) value { return textValue(r.name) }),
	constant("In_use", intValue(0)),
	constant("Name_locked", intValue(0)),
}

var fieldColumns = []column{
	of("TABLE_SCHEMA", func(f field) value { return textValue(f.of.schema) }),
	of("TABLE_NAME", func(f field) value { return textValue(f.of.name) }),
	of("COLUMN_NAME", func(f field) value { return textValue(f.name) }),
	of("ORDINAL_POSITION", func(f field) value { return intValue(f.at) }),
	of("DATA_TYPE", func(f field) value {
		return textValue(strings.FieldsFunc(f.kind, func(r rune) bool { return r == '(' || r == ' ' })[0])
	}),
	of("COLUMN_TYPE", func(f field) value { return textValue(f.kind) }),
	of("CHARACTER_SET_NAME", func(f field) value { return textOrNull(f.charset) }),
	of("COLLATION_NAME", func(f field) value {
		if f.charset == "" {
			return null
		}
		return textValue(f.charset + "_general_ci")
	}),
	of("IS_NULLABLE", func(f field) value { return yesNo(!strings.Contains(f.rest, "NOT NULL")) }),
	of("EXTRA", func(f field) value {
		if strings.Contains(f.rest, "AUTO_INCREMENT") {
			return textValue("auto_increment")
		}
		return textValue("")
	}),
	constant("GENERATION_EXPRESSION", null),
}

var indexColumns = []column{
	of("TABLE_SCHEMA", func(k indexPart) value { return textValue(k.of.schema) }),
	of("TABLE_NAME", func(k indexPart) value { return textValue(k.of.name) }),
	of("INDEX_NAME", func(k indexPart) value { return textValue(k.name) }),
	of("NON_UNIQUE", func(k indexPart) value {
		if k.unique {
			return intValue(0)
		}
		return intValue(1)
	}),
	constant("INDEX_TYPE", textValue("BTREE")),
	of("COLUMN_NAME", func(k indexPart) value { return textValue(k.column) }),
	constant("SUB_PART", null),
	constant("COLLATION", textValue("A")),
	of("SEQ_IN_INDEX", func(k indexPart) value { return intValue(k.at) }),
	constant("EXPRESSION", null),
	constant("HIDDEN", intValue(0)),
	// From performance_schema.
	of("OBJECT_SCHEMA", func(k indexPart) value { return textValue(k.of.schema) }),
	of("OBJECT_NAME", func(k indexPart) value { return textValue(k.of.name) }),
	of("COUNT_READ", func(k indexPart) value { return intValue(k.of.rows * 3) }),
}

var foreignKeyColumns = []column{
	of("TABLE_SCHEMA", func(p foreignKey) value { return textValue(p.of.schema) }),
	of("CONSTRAINT_SCHEMA", func(p foreignKey) value { return textValue(p.of.schema) }),
	of("TABLE_NAME", func(p foreignKey) value { return textValue(p.of.name) }),
	of("CONSTRAINT_NAME", func(p foreignKey) value { return textValue(p.name) }),
	of("COLUMN_NAME", func(p foreignKey) value { return textValue(p.column) }),
	of("REFERENCED_TABLE_SCHEMA", func(p foreignKey) value { return textValue(p.of.schema) }),
	of("REFERENCED_TABLE_NAME", func(p foreignKey) value { return textValue(p.table) }),
	of("REFERENCED_COLUMN_NAME", func(p foreignKey) value { return textValue(p.referred) }),
	constant("ORDINAL_POSITION", intValue(1)),
	of("DELETE_RULE", func(p foreignKey) value { return textValue(p.deleted) }),
	constant("UPDATE_RULE", textValue("RESTRICT")),
}

var createColumns = []column{
	of("TABLE_SCHEMA", func(r *relation) value { return textValue(r.schema) }),
	of("TABLE_NAME", func(r *relation) value { return textValue(r.name) }),
	of("Create Table", func(r *relation) value { return textValue(r.create()) }),
}

// accountColumns covers mysql.user.
var accountColumns = []column{
	of("User", textValue),
	constant("Host", textValue("10.4.%")),
	constant("ALL_RIGHTS", intValue(0)),
	constant("NO_PASSWORD", intValue(0)),
	constant("max_user_connections", intValue(0)),
	constant("LOGS_IN", intValue(1)),
}

func accountRows(*Session) []any { return list("backup", "report", "shop_admin", "shop_app") }

func schemaRows(*Session) []any { return list(group.Schemas...) }
