package recovery

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/galeratop/galeratop/internal/testkit/lab/program"
)

// draws is the kind of shop and of incident that a round has.
type draws struct {
	transactions bool
	pool         string // lends a connection for each "order" or "statement"; with "none", each request connects
	clients      int
	clash        bool // both sides hand out the same ids
	smallIDs     bool // they look like quantities, and like those of other tables
	declared     bool
	telling      bool
	mention      string // where a few orders name an earlier one: "text", "attribute" or "none"
	stock        bool
	invoices     string // numbered by "counter" or "sequence", or "none"
	newCustomers bool
	edits        string // who edits the old orders: "lost", "both" or "none"
	deletes      string // who deletes the customers for whom the other side takes orders: "lost", "kept" or "none"
	sessions     bool
	keptOrders   int
	laterOrders  int
	rules        bool
}

func draw(seed uint64) draws {
	r := rand.New(rand.NewPCG(seed, 0))
	often := func() bool { return r.IntN(4) > 0 }
	either := func() bool { return r.IntN(2) > 0 }
	d := draws{
		transactions: either(), pool: program.OneOf(r, "none", "order", "statement"), clients: 2 + r.IntN(3),
		clash: often(), smallIDs: either(), declared: either(), telling: either(),
		mention: program.OneOf(r, "none", "text", "attribute"), stock: often(), newCustomers: often(),
		edits: program.OneOf(r, "none", "lost"), invoices: "none", deletes: "none", sessions: either(),
		keptOrders: 10 + r.IntN(50), laterOrders: program.OneOf(r, 0, 5), rules: often(),
	}
	d.transactions = d.transactions && d.pool != "statement"
	if either() { // drawn one by one, true conflicts would leave few rounds in which the share counts
		d.invoices = program.OneOf(r, "none", "counter", "sequence")
		d.edits = program.OneOf(r, "none", "lost", "both")
		d.deletes = program.OneOf(r, "none", "lost", "kept")
	}
	return d
}

// conflicts reports whether the sides did things that cannot both stand.
func (d draws) conflicts() bool {
	sameRows := d.edits == "both" || d.deletes != "none"
	return sameRows || d.invoices != "none"
}

// named fills in the names of the referring columns.
func (d draws) named(sql string) string {
	if d.telling {
		return strings.NewReplacer("$order", "order_id", "$customer", "customer_id", "$product", "product_id").
			Replace(sql)
	}
	return strings.NewReplacer("$order", "head", "$customer", "buyer", "$product", "article").Replace(sql)
}

const (
	products      = 8
	startingStock = 5000
	sessions      = 5
)

func (d draws) schema() string {
	refers := func(column, parent string) string {
		if d.declared {
			return fmt.Sprintf("%s INT NOT NULL, FOREIGN KEY (%[1]s) REFERENCES %s (id), ", column, parent)
		}
		return fmt.Sprintf("%s INT NOT NULL, KEY (%[1]s), ", column)
	}
	ofOrder := refers("$order", "orders")
	var sql strings.Builder
	for i, table := range [][2]string{
		{"customer", "mark VARCHAR(40)"},
		{"product", "stock INT"},
		{"orders", refers("$customer", "customer") + "mark VARCHAR(40)"},
		{"line", ofOrder + refers("$product", "product") + "quantity INT, mark VARCHAR(40)"},
		{"attribute", ofOrder + "name VARCHAR(20), value TEXT"},
		{"note", ofOrder + "body TEXT"},
	} {
		first := 100000 * (i + 1)
		if d.smallIDs || table[0] == "product" {
			first = 1
		}
		fmt.Fprintf(&sql, "CREATE TABLE %s (id INT AUTO_INCREMENT PRIMARY KEY, %s) AUTO_INCREMENT = %d;",
			table[0], table[1], first)
	}
	fmt.Fprintf(&sql, `CREATE TABLE invoice (%s no INT PRIMARY KEY);
		CREATE TABLE counter (name CHAR(7) PRIMARY KEY, n INT); INSERT INTO counter VALUES ('invoice', 7000);
		CREATE TABLE sessions (token VARCHAR(20) PRIMARY KEY, data TEXT);
		INSERT INTO product SELECT seq, %d FROM seq_1_to_%d;`, ofOrder, startingStock, products)
	if d.invoices == "sequence" {
		sql.WriteString("CREATE SEQUENCE invoices START WITH 7001 NOCACHE")
	}
	return d.named(sql.String())
}
