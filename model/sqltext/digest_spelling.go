package sqltext

import "strings"

// spellings maps synonyms to the one that normal forms use. Digest texts often differ from what was typed: DISTINCT
// becomes DISTINCTROW. All are reserved words, so none can be an unquoted identifier.
var spellings = map[string]string{
	"distinctrow": "distinct", "<>": "!=", "rlike": "regexp", "schema": "database", "schemas": "databases",
	"character": "char", "integer": "int", "dec": "decimal", "numeric": "decimal",
	"current_timestamp": "now", "localtime": "now", "localtimestamp": "now", "current_date": "curdate", "current_time": "curtime",
}

// functions maps synonyms that are not reserved, and so only apply before a parenthesis.
var functions = map[string]string{
	"substr": "substring", "mid": "substring", "std": "stddev", "stddev_pop": "stddev", "variance": "var_pop",
	"system_user": "user", "session_user": "user", "some": "any",
}

func canonical(by map[string]string, word string) string {
	word = strings.ToLower(word)
	if common, ok := by[word]; ok {
		return common
	}
	return word
}
