package answer

import (
	"slices"
	"strings"
)

// dictionaryColumns are those of InnoDB's tables, joined with their indexes and grouped by table.
var dictionaryColumns = []column{
	of("table_name", func(r *relation) value { return textValue(r.schema + "/" + r.name) }),
	of("index_names", func(r *relation) value { return textValue(strings.Join(r.indexNames(false), ",")) }),
	of("SIZE", func(r *relation) value { return intValue((r.data + r.index) << 20) }),
	of("unique_keys", func(r *relation) value { return intValue(len(r.indexNames(true))) }),
}

func (r *relation) indexNames(onlyUnique bool) (names []string) {
	for _, part := range r.keys {
		if (part.unique || !onlyUnique) && !slices.Contains(names, part.name) {
			names = append(names, part.name)
		}
	}
	return names
}

func dictionaryTables() map[string]*table {
	t := &table{columns: dictionaryColumns, rows: relationRows}
	return map[string]*table{
		"innodb_sys_tables": t, "innodb_tables": t, "innodb_sys_tablespaces": t, "innodb_tablespaces": t,
	}
}
