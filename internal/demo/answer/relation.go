package answer

import (
	"regexp"
	"strings"
)

// relation is a table of the shop as information_schema describes it. Its definition has one line per column, index and
// foreign key. Some have deliberate flaws for the health report to find.
type relation struct {
	schema, name string
	engine       string
	rows         int64
	data, index  int64 // MB
	next         int64 // AUTO_INCREMENT
	definition   string

	fields      []field
	keys        []indexPart
	foreignKeys []foreignKey
}

var relations = []*relation{
	{schema: "mysql", name: "gtid_slave_pos"},
	{schema: "mysql", name: "transaction_registry"},
	{schema: "mysql", name: membersTable},
	{
		schema: "shop", name: "products", rows: 91_400, data: 46, index: 21, next: 274_203,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
category_id int(10) unsigned NOT NULL
title varchar(200) NOT NULL
price_cents int(10) unsigned NOT NULL
visible tinyint(1) NOT NULL
PRIMARY KEY (id)
KEY category (category_id,visible)`,
	},
	{
		schema: "shop", name: "customers", rows: 988_000, data: 210, index: 96, next: 2_964_004,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
email varchar(190) NOT NULL
name varchar(120) CHARACTER SET latin1
PRIMARY KEY (id)
UNIQUE KEY email (email)`,
	},
	{
		schema: "shop", name: "carts", rows: 412_000, data: 38, index: 14, next: 9_901_200,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
customer_id int(10) unsigned
PRIMARY KEY (id)
KEY customer (customer_id)`,
	},
	{
		schema: "shop", name: "cart_items", rows: 1_240_000, data: 104, index: 88, next: 1_912_400_000,
		definition: `id int(11) NOT NULL AUTO_INCREMENT COMMENT 'also on receipts'
cart_id int(10) unsigned NOT NULL
product_id int(10) unsigned NOT NULL
quantity smallint(6) NOT NULL
PRIMARY KEY (id)
KEY cart (cart_id)
KEY cart_product (cart_id,product_id)
CONSTRAINT of_cart FOREIGN KEY (cart_id) REFERENCES carts (id) ON DELETE CASCADE`,
	},
	{
		schema: "shop", name: "orders", rows: 3_310_000, data: 402, index: 190, next: 9_930_400,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
customer_id int(10) unsigned NOT NULL
status varchar(20) NOT NULL
total_cents int(10) unsigned NOT NULL
created_at datetime NOT NULL
PRIMARY KEY (id)
KEY customer (customer_id)
KEY status (status,created_at)`,
	},
	{
		schema: "shop", name: "order_items", rows: 9_870_000, data: 980, index: 410, next: 29_610_100,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
order_id int(10) unsigned NOT NULL
product_id int(10) unsigned NOT NULL
quantity smallint(6) NOT NULL
price_cents int(10) unsigned NOT NULL
PRIMARY KEY (id)
KEY of_order (order_id)`,
	},
	{
		schema: "shop", name: "sessions", rows: 96_000, data: 61, next: 9_990_000,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
customer_id int(10) unsigned NOT NULL
last_seen datetime NOT NULL
data text NOT NULL
PRIMARY KEY (id)`,
	},
	{
		schema: "inventory", name: "stock", rows: 540_000, data: 44, index: 19, next: 1_620_000,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
product_id int(10) unsigned NOT NULL
warehouse_id int(10) unsigned NOT NULL
quantity int(11) NOT NULL
PRIMARY KEY (id)
UNIQUE KEY place (product_id,warehouse_id)`,
	},
	{
		schema: "inventory", name: "deliveries", engine: "MyISAM", rows: 18_200, data: 3, next: 18_201,
		definition: `id int(10) unsigned NOT NULL AUTO_INCREMENT
supplier varchar(80) NOT NULL
PRIMARY KEY (id)`,
	},
	{
		schema: "analytics", name: "page_views", rows: 640_000, data: 71, index: 18,
		definition: `seen_at datetime DEFAULT NULL
path varchar(200) NOT NULL
KEY seen (seen_at,path)`,
	},
}

// field is a column of a relation; the type column is for result sets.
type field struct {
	of         *relation
	at         int
	name, kind string // kind: int(10) unsigned
	charset    string
	rest       string // the column definition after the name
}

// indexPart is a column of an index.
type indexPart struct {
	of     *relation
	name   string
	unique bool
	column string
	at     int
}

// foreignKey is a single-column foreign key.
type foreignKey struct {
	of                                     *relation
	name, column, table, referred, deleted string
}

var (
	indexForm      = regexp.MustCompile(`^(PRIMARY |UNIQUE )?KEY ?(\w*) \((.+)\)(?: IGNORED| INVISIBLE)?$`)
	foreignKeyForm = regexp.MustCompile(`^CONSTRAINT (\w+) FOREIGN KEY \((\w+)\) REFERENCES (\w+) \((\w+)\) ON DELETE (\w+)$`)
	fieldForm      = regexp.MustCompile(`^(\w+) (\w+(?:\(\d+\))?(?: unsigned)?)(?: CHARACTER SET (\w+))?.*$`)
)

func parseRelations() {
	for _, r := range relations {
		r.parse()
	}
}

func (r *relation) parse() {
	if r.engine == "" {
		r.engine = "InnoDB"
	}
	for line := range strings.SplitSeq(r.definition, "\n") {
		if m := indexForm.FindStringSubmatch(line); m != nil {
			if m[1] == "PRIMARY " {
				m[2] = "PRIMARY"
			}
			for i, name := range strings.Split(m[3], ",") {
				r.keys = append(r.keys, indexPart{r, m[2], m[1] != "", name, i + 1})
			}
		} else if m := foreignKeyForm.FindStringSubmatch(line); m != nil {
			r.foreignKeys = append(r.foreignKeys, foreignKey{r, m[1], m[2], m[3], m[4], m[5]})
		} else if m := fieldForm.FindStringSubmatch(line); m != nil {
			if m[3] == "" && strings.ContainsAny(m[2][:1], "tv") && !strings.HasPrefix(m[2], "tiny") { // text and varchar
				m[3] = "utf8mb4"
			}
			r.fields = append(r.fields, field{r, len(r.fields) + 1, m[1], m[2], m[3], line[len(m[1])+1:]})
		}
	}
}

// create returns the CREATE TABLE statement.
func (r *relation) create() string {
	lines := strings.Split(r.definition, "\n")
	for i := range lines {
		if i < len(r.fields) {
			lines[i] = "`" + r.fields[i].name + "` " + r.fields[i].rest
		}
	}
	return "CREATE TABLE `" + r.name + "` (\n  " + strings.Join(lines, ",\n  ") + "\n) ENGINE=" + r.engine
}

// each returns a row source that concatenates of(r) for all relations.
func each[T any](of func(*relation) []T) func(*Session) []any {
	return func(s *Session) []any {
		out := make([]any, 0, 8*len(relations))
		for _, r := range s.relations() {
			out = append(out, list(of(r)...)...)
		}
		return out
	}
}

func relationRows(s *Session) []any { return list(s.relations()...) }
