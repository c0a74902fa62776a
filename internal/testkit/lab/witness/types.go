package witness

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// columnTypes has every type of column, with values at its edges.
var columnTypes = [][]string{
	{"TINYINT", "-128", "127"},
	{"SMALLINT UNSIGNED", "65535"},
	{"MEDIUMINT", "-8388608", "-1"},
	{"INT UNSIGNED ZEROFILL", "4294967295"},
	{"BIGINT", "-9223372036854775808"},
	{"BIGINT UNSIGNED", "~0"},
	{"DECIMAL(10,2)", "-0.05", "99999999.99", "0"},
	{"DECIMAL(65,30)", "-1234567890123456789012.000000000123456789012"},
	{"DECIMAL(9,9)", "0.000000001"},
	{"DECIMAL(18)", "-1000000000"},
	{"FLOAT", "0.1", "-3.4e38"},
	{"FLOAT(7,2)", "12.34"},
	{"DOUBLE", "PI()", "5e-324"},
	{"BIT(1)", "1"},
	{"BIT(13)", "4097"},
	{"BIT(64)", "~0"},
	{"YEAR", "2155", "0"},
	{"DATE", "'9999-12-31'", "'0000-00-00'"},
	{"TIME", "'-838:59:59'"},
	{"TIME(1)", "'-00:00:00.1'", "'12:00:00.9'"},
	{"TIME(4)", "'-01:02:03.0004'"},
	{"TIME(6)", "'-00:00:01.000001'"},
	{"DATETIME", "'0000-00-00'", "NOW()"},
	{"DATETIME(3)", "NOW(3)"},
	{"DATETIME(6)", "'9999-12-31 23:59:59.999999'"},
	{"TIMESTAMP NULL", "0", "'2026-10-25 02:30:00'"},
	{"TIMESTAMP(6) NULL ON UPDATE NOW(6)", "NOW(6)"},
	{"CHAR(3) CHARSET latin1", "'é'", "''"},
	{"CHAR(255) CHARSET utf8mb4", "REPEAT('😀', 255)"},
	{"VARCHAR(60) CHARSET utf8mb4", `'it''s \\ // \0\n\\! id; -- '`, "'Trailing '"},
	{"VARCHAR(300) CHARSET ucs2", "'ab'"},
	{"VARCHAR(9) CHARSET sjis", "'表'"},
	{"BINARY(4)", "'a'", "X'20200020'"},
	{"VARBINARY(9)", "X'ff0027'", "''"},
	{"TINYBLOB", "X'00'"},
	{"TEXT", "'plain'"},
	{"MEDIUMBLOB", "REPEAT(X'fe', 900)"},
	{"JSON", `'{"a": [1, "b"]}'`},
	{"ENUM('2','1','x')", "'1'", "'x'"},
	{"SET('a','b','c','d','e','f','g','h','i')", "'a,i'", "''"},
	{"POINT", "POINT(1, 2)"},
	{"INET6", "'1::'"},
	{"INET4", "'10.1.0.0'"},
	{"UUID", "UUID()", "'11223344-5566-4788-99aa-bbccddeeff00'"},
	{"INT INVISIBLE", "7"},
	{"INT AS (c0 + 1) VIRTUAL"},
	{"INT AS (c0 + 2) STORED"},
}

// AllColumns returns the definitions of a column of every type, and an expression that shows all their bytes.
func AllColumns() (definitions, dump string) {
	columns, shown := make([]string, 0, len(columnTypes)), make([]string, 0, len(columnTypes))
	for i, c := range columnTypes {
		columns = append(columns, fmt.Sprintf("c%d %s", i, c[0]))
		shown = append(shown, fmt.Sprintf("IFNULL(HEX(BINARY c%d), '-')", i))
	}
	return strings.Join(columns, ", "), "CONCAT_WS(' ', " + strings.Join(shown, ", ") + ")"
}

// AnyValues returns assignments to most of those columns.
func AnyValues(random *rand.Rand) string {
	var values []string
	for i, c := range columnTypes {
		switch draw := random.IntN(8); {
		case len(c) == 1 || draw == 0:
		case draw == 1:
			values = append(values, fmt.Sprintf("c%d = NULL", i))
		default:
			values = append(values, fmt.Sprintf("c%d = %s", i, c[1+random.IntN(len(c)-1)]))
		}
	}
	return strings.Join(values, ", ")
}
