package ddl

import (
	"cmp"
	"slices"
	"strings"
)

type class uint8

const (
	unknownClass class = iota
	integerClass
	fractionClass
	timeClass
	stringClass // with a declared length
	blobClass   // TEXT too
	listClass   // ENUM and SET
	spatialClass
	otherClass
)

var types = map[string]struct {
	class  class
	bytes  int // of a value; for a BLOB, of its length
	length int // if none is declared
}{
	"tinyint": {integerClass, 1, 4}, "smallint": {integerClass, 2, 6}, "mediumint": {integerClass, 3, 9},
	"int": {integerClass, 4, 11}, "bigint": {integerClass, 8, 20},
	"decimal": {fractionClass, 0, 10}, "float": {fractionClass, 4, 0}, "double": {fractionClass, 8, 0},
	"date": {timeClass, 3, 0}, "time": {timeClass, 3, 0}, "datetime": {timeClass, 5, 0}, "timestamp": {timeClass, 4, 0},
	"char": {stringClass, 0, 1}, "binary": {stringClass, 0, 1}, "varchar": {class: stringClass}, "varbinary": {class: stringClass},
	"tinytext": {blobClass, 1, 0}, "text": {blobClass, 2, 0}, "mediumtext": {blobClass, 3, 0}, "longtext": {blobClass, 4, 0},
	"tinyblob": {blobClass, 1, 0}, "blob": {blobClass, 2, 0}, "mediumblob": {blobClass, 3, 0}, "longblob": {blobClass, 4, 0},
	"json": {blobClass, 4, 0}, "enum": {class: listClass}, "set": {class: listClass},
	"bit": {otherClass, 0, 1}, "year": {otherClass, 1, 4}, "vector": {class: otherClass},
	"uuid": {otherClass, 16, 0}, "inet4": {otherClass, 4, 0}, "inet6": {otherClass, 16, 0},
	"geometry": {class: spatialClass}, "point": {class: spatialClass}, "linestring": {class: spatialClass},
	"polygon": {class: spatialClass}, "multipoint": {class: spatialClass}, "multilinestring": {class: spatialClass},
	"multipolygon": {class: spatialClass}, "geometrycollection": {class: spatialClass},
}

var synonyms = map[string]string{
	"integer": "int", "int1": "tinyint", "int2": "smallint", "int3": "mediumint", "int4": "int", "int8": "bigint",
	"bool": "tinyint", "boolean": "tinyint", "serial": "bigint", "numeric": "decimal", "dec": "decimal", "fixed": "decimal",
	"real": "double", "double precision": "double", "float4": "float", "float8": "double",
	"character": "char", "character varying": "varchar", "char varying": "varchar", "nchar": "char", "nvarchar": "varchar",
	"long varchar": "mediumtext", "long": "mediumtext", "long varbinary": "mediumblob", "geomcollection": "geometrycollection",
}

func (c *Column) class() class { return types[c.Type].class }

func (c *Column) holdsText() bool {
	return strings.HasSuffix(c.Type, "char") || strings.HasSuffix(c.Type, "text") || c.class() == listClass
}

func (c *Column) varying() bool { return among(c.Type, "varchar", "varbinary") }

// maxBytes is the size of the longest value.
func (c *Column) maxBytes() int64 {
	switch c.class() {
	case stringClass:
		return int64(c.Length) * int64(charBytes(c.Charset))
	case blobClass:
		return 1<<(8*types[c.Type].bytes) - 1
	}
	return int64(c.Bytes())
}

// Bytes is a rough width of a stored value. It guesses that strings are mostly ASCII, and that long ones are mostly empty.
func (c *Column) Bytes() int {
	switch c.Type {
	case "char", "binary":
		return c.Length
	case "varchar", "varbinary":
		return 1 + min(c.Length, 16+c.Length/8)
	case "decimal":
		return c.Length/2 + 1
	case "bit":
		return (c.Length + 7) / 8
	case "vector":
		return 4 * c.Length
	case "enum":
		return min(2, 1+len(c.Values)/256)
	case "set":
		if len(c.Values) > 32 {
			return 8
		}
		return (len(c.Values) + 7) / 8
	}
	switch c.class() {
	case blobClass:
		return 200
	case timeClass:
		return types[c.Type].bytes + (c.Length+1)/2
	}
	return cmp.Or(types[c.Type].bytes, 32)
}

// fit makes a TEXT or BLOB the smallest that holds so many characters.
func (c *Column) fit(characters int64) {
	base := c.Type[len(c.Type)-len("text"):]
	for _, size := range []string{"tiny", "", "medium", "long"} {
		c.Type, c.Length = size+base, 0
		if c.maxBytes() >= characters*int64(charBytes(c.Charset)) {
			return
		}
	}
}

// complete fills in what the server would for a column of this table.
func (c *Column) complete(t *Table, s Server) {
	if c.Type == "json" && s.mariaDB() {
		c.Type, c.Collation = "longtext", "utf8mb4_bin"
		if c.Check == nil {
			c.Check = Expression{"json_valid", "(", strings.ToLower(c.Name), ")"}
		}
	}
	c.Charset, c.Collation = s.collate(c.Charset, c.Collation, t)
	if c.Charset == "binary" {
		c.Type = strings.NewReplacer("char", "binary", "text", "blob").Replace(c.Type)
	}
	if !c.holdsText() {
		c.Charset, c.Collation = "", ""
	}
	switch {
	case among(c.Type, "text", "blob") && c.Length > 0:
		c.fit(int64(c.Length))
	case c.Length == 0 && c.class() == integerClass:
		c.Length = types[c.Type].length
		if c.Unsigned && c.Type != "bigint" {
			c.Length--
		}
	}
	c.setDefault(c.Default)
}

// setDefault drops the zeros that servers pad a number with.
func (c *Column) setDefault(value Expression) {
	if c.AutoIncrement {
		value = nil
	}
	c.Default = slices.Clone(value)
	if c.Zerofill && len(value) == 1 {
		c.Default[0] = "'" + strings.TrimLeft(value[0], "'0")
	}
	if (c.class() == fractionClass || c.class() == timeClass) && len(value) == 1 && strings.Contains(value[0], ".") {
		c.Default[0] = strings.TrimSuffix(strings.TrimRight(c.Default[0], "0'"), ".") + "'"
	}
}
